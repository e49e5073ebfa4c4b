using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// The consumer's state for one partition: its position, and fetched data that no poll has returned yet.
/// </summary>
/// <param name="id">The topic and partition.</param>
/// <param name="position">The offset to start at; None if it is not known yet.</param>
/// <param name="backoff">The backoff between failed fetches.</param>
/// <param name="isBoundToTopicId">True if the position becomes invalid when the topic is recreated.</param>
internal sealed class AssignedPartition(
    TopicPartition id, Offset position, Backoff backoff, bool isBoundToTopicId = false)
{
    // How long a preferred read replica is used before going back to the leader. The value is the default of
    // metadata.max.age.ms, which Kafka's consumer uses for this purpose.
    private const long ReplicaMaxMs = 300_000;

    private const long NewerLeaderMaxMs = 10_000;

    private (NodeId Node, LeaderEpoch Epoch, Instant Until) _replica;
    private Instant? _aheadSince;

    public TopicPartition Id => id;

    /// <summary>The next offset to read; None until a start offset is set.</summary>
    public Offset Position { get; private set; } = position;

    /// <summary>The leader epoch of the record before the position; None if unknown.</summary>
    public LeaderEpoch LastEpoch { get; private set; } = LeaderEpoch.None;

    /// <summary>
    /// The id of the topic that the position refers to, used to detect a recreated topic. Zero until a seek
    /// or fetch sets it.
    /// </summary>
    public Uuid TopicId { get; private set; }

    /// <summary>Fetched data that polls have not returned yet; null if the next fetch is due.</summary>
    public FetchedBytes? Fetched { get; private set; }

    /// <summary>An error for the next poll to return.</summary>
    public ErrorCode Error { get; private set; }

    /// <summary>True after a poll has returned an error. Fetching stops until the next seek.</summary>
    public bool NeedsSeek { get; private set; }

    /// <summary>Incremented by every seek, so that responses to earlier fetches are ignored.</summary>
    public int Version { get; private set; }

    public bool IsInFlight { get; set; }

    /// <summary>The end of the backoff after a failed fetch.</summary>
    public Instant RetryAt { get; private set; }

    /// <summary>True if nothing is fetched or returned. Data that is already fetched is kept.</summary>
    public bool IsPaused { get; set; }

    public bool HasSomething => Fetched is not null || Error != ErrorCode.None;

    /// <summary>
    /// Returns the broker to fetch from: the preferred read replica of this leader epoch, or else the leader.
    /// </summary>
    public NodeId SourceOf(PartitionLeader leader, Instant now) =>
        _replica.Epoch == leader.Epoch && now < _replica.Until ? _replica.Node : leader.Node;

    /// <summary>Records the preferred read replica that the leader has named (KIP-392).</summary>
    public void OnPreferredReplica(NodeId replica, PartitionLeader leader, Instant now) =>
        _replica = (replica, leader.Epoch, now.PlusMs(ReplicaMaxMs));

    /// <summary>Clears the preferred read replica. Returns false if none was set.</summary>
    public bool ReturnToLeader()
    {
        var wasAway = _replica.Until != default;
        _replica = default;
        return wasAway;
    }

    public bool WantsFetch(Instant now) =>
        !HasSomething && !NeedsSeek && !IsPaused && !IsInFlight && Position >= Offset.Zero && now >= RetryAt;

    /// <summary>
    /// Adopts the topic id if none is known. Returns false if the position is invalid because the topic was
    /// recreated.
    /// </summary>
    public bool MatchesTopicId(Uuid topicId)
    {
        TopicId = TopicId.IsZero ? topicId : TopicId;
        return !isBoundToTopicId || topicId.IsZero || TopicId == topicId;
    }

    /// <summary>
    /// True if the consumer has read records of a higher epoch than the cached leader's, so the metadata is
    /// stale. Returns false once this has lasted 10 seconds. Otherwise the consumer would wait forever on a
    /// recreated topic, whose epochs restart at 0.
    /// </summary>
    public bool IsAheadOf(LeaderEpoch leader, Instant now)
    {
        if (leader == LeaderEpoch.None || leader >= LastEpoch)
        {
            _aheadSince = null;
            return false;
        }
        _aheadSince ??= now;
        return now.MsSince(_aheadSince.Value) < NewerLeaderMaxMs;
    }

    public void Seek(Offset to, LeaderEpoch lastEpoch, Uuid topicId)
    {
        (Position, LastEpoch, TopicId) = (to, lastEpoch, topicId);
        Fetched = null;
        Error = ErrorCode.None;
        NeedsSeek = false;
        Version++;
    }

    public void OnRead(Offset next, LeaderEpoch lastEpoch) => (Position, LastEpoch) = (next, lastEpoch);

    /// <summary>
    /// Moves the position back to where the log diverges from the records already read, for example after an
    /// unclean election.
    /// </summary>
    public void OnTruncated(Offset end, LeaderEpoch lastEpoch) =>
        OnRead(end < Position ? end : Position, lastEpoch);

    public void OnFetched(FetchedBytes fetched)
    {
        backoff.Reset();
        Fetched = fetched.IsEmpty ? null : fetched;
    }

    /// <summary>Called when a response has no data for this partition.</summary>
    public void OnNothing() => backoff.Reset();

    public void OnEmptied() => Fetched = null;

    public void OnFailed(ErrorCode error)
    {
        Fetched = null;
        Error = error;
    }

    /// <summary>Starts the backoff after a retriable error.</summary>
    public void OnRetry(Instant now) => RetryAt = now.PlusMs(backoff.NextMs());

    public ErrorCode TakeError()
    {
        var error = Error;
        Error = ErrorCode.None;
        NeedsSeek = true;
        return error;
    }
}
