using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Fetching;

/// <summary>
/// The fetch sessions of a node (KIP-227): a bounded number. When all slots are taken, one that nobody has
/// used for two minutes gives way; else the client simply gets no session and names its partitions each time.
/// </summary>
public sealed class FetchSessions(int slots, Prng random)
{
    private const long EvictableAfterMs = 120_000;
    private const int NewSession = 0;
    private const int NoSession = -1;
    private const short FirstVersionWithTopicIds = 13;

    private readonly SortedDictionary<int, Session> _byId = [];

    public int Count => _byId.Count;

    /// <summary>Finds out what a request is about, and changes its session as it says.</summary>
    public FetchContext Begin(FetchRequest request, short version, Instant now)
    {
        if (request.SessionEpoch is NewSession or NoSession)
        {
            return BeginFull(request, version, now);
        }
        if (!_byId.TryGetValue(request.SessionId, out var session))
        {
            return FetchContext.Refused(ErrorCode.FetchSessionIdNotFound);
        }
        if (session.NextEpoch != request.SessionEpoch)
        {
            return FetchContext.Refused(ErrorCode.InvalidFetchSessionEpoch);
        }
        if (session.UsesTopicIds != version >= FirstVersionWithTopicIds)
        {
            return FetchContext.Refused(ErrorCode.FetchSessionTopicIdError);
        }
        Put(session, request);
        foreach (var topic in request.ForgottenTopicsData)
        {
            foreach (var partition in topic.Partitions)
            {
                session.Forget(new FetchKey(topic.Topic, topic.TopicId, partition));
            }
        }
        session.AdvanceEpoch();
        session.LastUsed = now;
        return FetchContext.Of(session, isFull: false);
    }

    private FetchContext BeginFull(FetchRequest request, short version, Instant now)
    {
        if (request.SessionId != 0)
        {
            _byId.Remove(request.SessionId);
        }
        if (request.SessionEpoch == NewSession && request.Topics.Count > 0 && MakeRoom(now))
        {
            var session = new Session(FreeId(), version >= FirstVersionWithTopicIds) { LastUsed = now };
            _byId.Add(session.Id, session);
            Put(session, request);
            return FetchContext.Of(session, isFull: true);
        }
        var parts = new List<FetchPart>();
        foreach (var topic in request.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                parts.Add(new FetchPart(Key(topic, partition), Wish(partition)));
            }
        }
        return FetchContext.WithoutSession(parts);
    }

    private static void Put(Session session, FetchRequest request)
    {
        foreach (var topic in request.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                session.Put(Key(topic, partition), Wish(partition));
            }
        }
    }

    private static FetchKey Key(FetchRequestTopic topic, FetchRequestPartition partition) =>
        new(topic.Topic, topic.TopicId, partition.Partition);

    private static FetchWish Wish(FetchRequestPartition partition) => new(
        partition.FetchOffset,
        partition.PartitionMaxBytes,
        partition.CurrentLeaderEpoch,
        partition.LastFetchedEpoch,
        partition.LogStartOffset,
        partition.CompactedEnd);

    private bool MakeRoom(Instant now)
    {
        if (_byId.Count < slots)
        {
            return true;
        }
        Session? oldest = null;
        foreach (var session in _byId.Values)
        {
            oldest = oldest is null || session.LastUsed < oldest.LastUsed ? session : oldest;
        }
        if (oldest is null || now.MsSince(oldest.LastUsed) < EvictableAfterMs)
        {
            return false;
        }
        _byId.Remove(oldest.Id);
        return true;
    }

    private int FreeId()
    {
        int id;
        do
        {
            id = (int)random.Between(1, int.MaxValue);
        }
        while (_byId.ContainsKey(id));
        return id;
    }

    /// <summary>
    /// The partitions one client keeps asking for, so that it need not name them each time (KIP-227). They are
    /// served in order; those that were given data go to the end, so that none starves (KAFKA-12330).
    /// </summary>
    internal sealed class Session(int id, bool usesTopicIds)
    {
        private readonly LinkedList<SessionPart> _order = new();
        private readonly Dictionary<FetchKey, LinkedListNode<SessionPart>> _byKey = [];

        public int Id { get; } = id;

        /// <summary>Names and ids cannot be mixed in one session (KIP-516).</summary>
        public bool UsesTopicIds { get; } = usesTopicIds;

        /// <summary>The epoch the next fetch must carry.</summary>
        public int NextEpoch { get; private set; } = 1;

        public Instant LastUsed { get; set; }

        public int Count => _byKey.Count;

        public IEnumerable<SessionPart> InOrder => _order;

        /// <summary>Adds a partition or changes what is asked of it.</summary>
        public SessionPart Put(FetchKey key, FetchWish wish)
        {
            if (!_byKey.TryGetValue(key, out var node))
            {
                node = _order.AddLast(new SessionPart(key));
                _byKey.Add(key, node);
            }
            node.Value.Wish = wish;
            return node.Value;
        }

        public void Forget(FetchKey key)
        {
            if (_byKey.Remove(key, out var node))
            {
                node.Value.IsForgotten = true;
                _order.Remove(node);
            }
        }

        /// <summary>Serves a part that is in the session after all others.</summary>
        public void MoveToEnd(SessionPart part)
        {
            Invariant.Assert(!part.IsForgotten);
            var node = _byKey[part.Key];
            _order.Remove(node);
            _order.AddLast(node);
        }

        /// <summary>
        /// After the largest number the epoch goes on at 1; 0 and -1 have meanings of their own.
        /// </summary>
        public void AdvanceEpoch() => NextEpoch = NextEpoch == int.MaxValue ? 1 : NextEpoch + 1;
    }

    /// <summary>A partition of a fetch session: what is asked of it, and what the client was told last.</summary>
    internal sealed class SessionPart(FetchKey key)
    {
        private long _toldCompacted = -1;

        public FetchKey Key { get; } = key;

        public FetchWish Wish { get; set; }

        /// <summary>
        /// True once the client has taken it out of the session; a fetch that began before may still hold it.
        /// </summary>
        public bool IsForgotten { get; set; }

        /// <summary>High watermark the client knows; -1 makes the next answer name the partition again.</summary>
        public long ToldHighWatermark { get; set; } = -1;

        public long ToldLogStartOffset { get; set; } = -1;

        /// <summary>
        /// Whether an incremental answer must name the partition (KIP-227); remembers what is told then.
        /// </summary>
        public bool Tell(FetchPart part, bool isFull)
        {
            var hasNews = part.Records.SizeBytes > 0
                || part.Diverging is not null
                || part.PreferredReplica >= 0
                || part.HighWatermark != ToldHighWatermark
                || part.LogStartOffset != ToldLogStartOffset
                || part.CompactedByAll != _toldCompacted
                || part.Error != Wire.ErrorCode.None;
            // Who has to cut its log takes nothing else from an answer.
            ToldHighWatermark = part.Error == Wire.ErrorCode.None && part.Diverging is null
                ? part.HighWatermark
                : -1;
            ToldLogStartOffset = part.LogStartOffset;
            _toldCompacted = part.CompactedByAll;
            return hasNews || isFull;
        }
    }
}
