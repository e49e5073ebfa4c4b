using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Replication;

/// <summary>Keeps a demotion from losing the records that a leader has acknowledged with acks=1.</summary>
/// <remarks>
/// <para>
/// Only the leader may have such a record. So leaders and followers tell the controller which topics have had
/// such acknowledgements lately, and those partitions stay with an unfit leader at first.
/// </para>
/// <para>
/// A leader that learns of its demotion answers acks=1 like acks=all. It names a topic only until the
/// followers have copied the earlier records. A frozen leader says nothing, and so keeps these partitions
/// until its session ends.
/// </para>
/// </remarks>
internal sealed class EarlyAcks(IShard shard)
{
    private const long ForgetMs = 600_000;

    /// <summary>Followers that need longer may be cut off, and producers should not wait for them.</summary>
    private const long CopyingMsMax = 2_000;

    private readonly SortedDictionary<Uuid, Instant> _seenAt = [];
    private Instant? _stoppedAt;

    public bool AreStopped
    {
        get => _stoppedAt is not null;
        set => _stoppedAt = value ? _stoppedAt ?? shard.Now : null;
    }

    public void OnSeen(Uuid topic) => _seenAt[topic] = shard.Now;

    /// <summary>Returns false if a write with acks=1 must wait for its commit.</summary>
    public bool TryBegin(Partition partition, Offset end)
    {
        if (partition.Leading is not { Followers.Count: > 0 } leading)
        {
            return true;
        }
        if (_stoppedAt is { } at && leading.Assignment.Isr.Count > 1 && partition.HasEnoughInSync
            && (IsCopied(leading) || shard.Now.MsSince(at) < CopyingMsMax))
        {
            shard.Trace.Mark("early-ack-withheld");
            return false;
        }
        leading.EarlyAckEnd = Offset.Max(leading.EarlyAckEnd, end);
        OnSeen(partition.TopicId);
        return true;
    }

    /// <summary>Returns the topics whose leaderships must not move away from an unfit leader.</summary>
    /// <param name="partitions">This broker's replicas.</param>
    /// <param name="mayForget">False while a leader may be cut off, whose records then stay uncopied.</param>
    public List<Uuid> Topics(IEnumerable<Partition> partitions, bool mayForget)
    {
        if (AreStopped)
        {
            var uncopied = partitions.Where(static it => it.Leading is { } leading && !IsCopied(leading));
            return [.. uncopied.Select(static it => it.TopicId).Distinct()];
        }
        foreach (var old in _seenAt.Where(it => mayForget && shard.Now.MsSince(it.Value) > ForgetMs).ToList())
        {
            _seenAt.Remove(old.Key);
        }
        return [.. _seenAt.Keys];
    }

    private static bool IsCopied(LeaderCore leading) => leading.EarlyAckEnd == Offset.Zero
        || leading.Followers.All(it => !it.IsInIsr || it.End >= leading.EarlyAckEnd);
}
