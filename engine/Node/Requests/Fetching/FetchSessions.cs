using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Fetching;

/// <summary>
/// The node's bounded cache of fetch sessions (KIP-227). When it is full, the least recently used session is
/// evicted if it has been idle for two minutes. Otherwise the new client gets no session and sends full fetch
/// requests.
/// </summary>
public sealed class FetchSessions(int slots, Prng random)
{
    private const int NewSession = 0;
    private const int NoSession = -1;
    private const short FirstVersionWithTopicIds = 13;

    private readonly OrderedMap<int, Session> _byId = [];
    private long _entryCount;    // of all sessions

    public int Count => _byId.Count;

    /// <summary>Limits the size of all sessions. A client without room sends full fetch requests.</summary>
    internal MemoryBudget Memory { get; init; } = MemoryBudget.Ample;

    internal Knobs Knobs { get; init; } = Knobs.Usual;

    /// <summary>
    /// Creates, updates or closes the request's session, and returns the partitions to read.
    /// </summary>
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
        if (!TryUpdate(session, request.Topics, request.ForgottenTopicsData, now))
        {
            return FetchContext.Refused(ErrorCode.FetchSessionIdNotFound);
        }
        session.AdvanceEpoch();
        return FetchContext.Of(session, isFull: false);
    }

    /// <summary>Session epochs wrap around to 1, because 0 and -1 open and close a session.</summary>
    public static int EpochAfter(int epoch) => epoch == int.MaxValue ? 1 : epoch + 1;

    private FetchContext BeginFull(FetchRequest request, short version, Instant now)
    {
        if (_byId.TryGetValue(request.SessionId, out var closed))
        {
            Remove(closed);
        }
        if (request.SessionEpoch == NewSession && request.Topics.Count > 0
            && (Count < slots || TryEvict(now)))
        {
            var session = new Session(FreeId(), version >= FirstVersionWithTopicIds);
            _byId.Add(session.Id, session);
            if (TryUpdate(session, request.Topics, [], now))
            {
                return FetchContext.Of(session, isFull: true);
            }
        }
        var parts = new List<FetchPart>();
        foreach (var topic in request.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                parts.Add(new FetchPart(Key(topic, partition), SpecOf(partition)));
            }
        }
        return FetchContext.WithoutSession(parts);
    }

    /// <summary>Applies a request. Without room, closes the session and returns false.</summary>
    private bool TryUpdate(
        Session session, List<FetchRequestTopic> topics, List<FetchRequestForgottenTopic> left, Instant now)
    {
        _entryCount -= session.EntryCount;
        foreach (var topic in topics)
        {
            foreach (var partition in topic.Partitions)
            {
                session.Put(Key(topic, partition), SpecOf(partition));
            }
        }
        foreach (var topic in left)
        {
            foreach (var partition in topic.Partitions)
            {
                session.Forget(new FetchKey(topic.Topic, topic.TopicId, partition));
            }
        }
        (_entryCount, session.LastUsed) = (_entryCount + session.EntryCount, now);
        var fits = session.EntryCount <= Memory.RequestEntries;
        while (fits && _entryCount > long.Min(Memory.SessionEntries, Knobs.SessionEntries))
        {
            fits = TryEvict(now);
        }
        if (!fits)
        {
            Remove(session);
        }
        return fits;
    }

    private static FetchKey Key(FetchRequestTopic topic, FetchRequestPartition partition) =>
        new(topic.Topic, topic.TopicId, partition.Partition);

    private static FetchSpec SpecOf(FetchRequestPartition partition) => new(
        partition.FetchOffset,
        partition.PartitionMaxBytes,
        partition.CurrentLeaderEpoch,
        partition.LastFetchedEpoch,
        partition.LogStartOffset,
        partition.CompactedEnd);

    private bool TryEvict(Instant now)
    {
        Session? oldest = null;
        foreach (var session in _byId.Values)
        {
            oldest = oldest is null || session.LastUsed < oldest.LastUsed ? session : oldest;
        }
        if (oldest is null || now.MsSince(oldest.LastUsed) < Knobs.IdleSessionMs)
        {
            return false;
        }
        Remove(oldest);
        return true;
    }

    private void Remove(Session session)
    {
        _byId.Remove(session.Id);
        _entryCount -= session.EntryCount;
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
    /// The partitions that one client fetches, cached so that its requests need not list them (KIP-227). They
    /// are read in order. A partition that returned records moves to the end, so that none starves
    /// (KAFKA-12330).
    /// </summary>
    internal sealed class Session(int id, bool usesTopicIds)
    {
        private readonly LinkedList<SessionPart> _order = new();
        private readonly Dictionary<FetchKey, LinkedListNode<SessionPart>> _byKey = [];

        public int Id { get; } = id;

        /// <summary>
        /// Whether topics are identified by id. A session cannot mix names and ids (KIP-516).
        /// </summary>
        public bool UsesTopicIds { get; } = usesTopicIds;

        /// <summary>The epoch the next fetch must carry.</summary>
        public int NextEpoch { get; private set; } = 1;

        public Instant LastUsed { get; set; }

        public int Count => _byKey.Count;

        /// <summary>The partitions, of which each with a long topic name counts as several.</summary>
        public long EntryCount { get; private set; }

        public IEnumerable<SessionPart> InOrder => _order;

        /// <summary>Adds a partition or updates its fetch parameters.</summary>
        public SessionPart Put(FetchKey key, FetchSpec spec)
        {
            if (!_byKey.TryGetValue(key, out var node))
            {
                node = _order.AddLast(new SessionPart(key));
                _byKey.Add(key, node);
                EntryCount += EntriesOf(key);
            }
            node.Value.Spec = spec;
            return node.Value;
        }

        public void Forget(FetchKey key)
        {
            if (_byKey.Remove(key, out var node))
            {
                node.Value.IsForgotten = true;
                _order.Remove(node);
                EntryCount -= EntriesOf(key);
            }
        }

        /// <summary>Moves a partition of this session to the end of the read order.</summary>
        public void MoveToEnd(SessionPart part)
        {
            Invariant.Assert(!part.IsForgotten);
            var node = _byKey[part.Key];
            _order.Remove(node);
            _order.AddLast(node);
        }

        public void AdvanceEpoch() => NextEpoch = EpochAfter(NextEpoch);

        private static int EntriesOf(FetchKey key) => 1 + (key.Topic.Length / MemoryBudget.TextBytesPerEntry);
    }

    /// <summary>One partition of a fetch session: its fetch parameters and the offsets last sent.</summary>
    internal sealed class SessionPart(FetchKey key)
    {
        private long _sentCompacted = -1;
        private FetchPart? _spare;    // null while a fetch uses it, because two fetches may overlap

        public FetchKey Key { get; } = key;

        public FetchSpec Spec { get; set; }

        /// <summary>
        /// True once the client has removed the partition from the session. An earlier fetch may still refer
        /// to this object.
        /// </summary>
        public bool IsForgotten { get; set; }

        /// <summary>The high watermark last sent; -1 forces the partition into the next response.</summary>
        public long SentHighWatermark { get; set; } = -1;

        public long SentLogStartOffset { get; set; } = -1;

        /// <summary>Returns a part for a new fetch. An idle partition reuses the last fetch's.</summary>
        public FetchPart TakePart()
        {
            var part = _spare?.Spec == Spec ? _spare : new FetchPart(Key, Spec) { SessionEntry = this };
            _spare = null;
            return part;
        }

        public void KeepPart(FetchPart ended)
        {
            ended.Clear();
            _spare = ended;
        }

        /// <summary>
        /// Returns whether the response must include the partition (KIP-227), and records its offsets as
        /// sent.
        /// </summary>
        public bool UpdateSent(FetchPart part, bool isFull)
        {
            var hasChanged = part.Records.SizeBytes > 0
                || part.Diverging is not null
                || part.PreferredReplica >= 0
                || part.HighWatermark != SentHighWatermark
                || part.LogStartOffset != SentLogStartOffset
                || part.CompactedByAll != _sentCompacted
                || part.Error != Wire.ErrorCode.None;
            // A follower that is told to truncate ignores the offsets in this response, so the next response
            // must repeat them.
            SentHighWatermark = part.Error == Wire.ErrorCode.None && part.Diverging is null
                ? part.HighWatermark
                : -1;
            SentLogStartOffset = part.LogStartOffset;
            _sentCompacted = part.CompactedByAll;
            return hasChanged || isFull;
        }
    }
}
