using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Histories;
using Testbed.Node.Followers;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;
using Testbed.Node.Replication;
using Testbed.Sim.Runs;
using Testbed.Wire;
using Testbed.Wire.Records;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a quiet cluster holds no election in the quorum, fences no broker, shrinks no ISR and
/// truncates no log. A log goes offline only after a fault of its node's disks.
/// </summary>
internal sealed class ChangesHaveCauses(Cluster cluster, Disturbances disturbances, Backlogs backlogs)
    : IOracle
{
    public const string PromiseId = "E4";

    /// <summary>A heartbeat waits for the metadata log, so a lag can end a session this much later.</summary>
    private const long LaggedHeartbeatMs = 1_000;

    private readonly Dictionary<TopicPartition, Instant> _changedAt = [];
    private readonly Samples _samples = new(cluster.World);

    AppendEvents IOracle.Reads => AppendEvents.None;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is BrokerChanged { IsActive: false }
            && backlogs.HasMetadataLaggedSince(time.PlusMs(-LaggedHeartbeatMs)))
        {
            disturbances.OnFencedByLag();
        }
        var words = happened switch
        {
            QuorumRoleChanged change => $"the node becomes {change.Role} in quorum epoch {change.Epoch}",
            BrokerChanged { IsActive: false } change => $"broker {change.Broker} is fenced",
            BrokerRegistering => "the broker registers again",
            PartitionChanged { Before: { } before, After: var after } change
                when before.Isr.Except(after.Isr)
                        .Any(it => after.Replicas.Contains(it) && !MayFallBehind(it, change.Partition))
                    && IsSteady(change.Partition) && !before.Isr.Any(HasBacklog) =>
                $"the ISR of {change.Partition} shrinks to {string.Join(',', after.Isr)}",
            IsrChangeRefused refusal when time.MsSince(disturbances.ChangedAt) > Disturbances.SettleMs =>
                $"an ISR change of {refusal.Partition} gets {refusal.Error.KafkaName()}",
            LogTruncated log when log.StartOffset < log.EndOffset && IsSteady(log.Partition) =>
                $"{log.Partition} is truncated to {log.EndOffset}",
            LogWentOffline log when !world.Node(node).HasHurtDisk => $"{log.Partition} goes offline",
            _ => null,
        };
        if (words is not null && Judges(time))
        {
            world.Fail(new BrokenPromise(PromiseId, $"{words}, which no fault or operator explains"), node);
        }
        if (happened is FollowingBegan began)
        {
            _changedAt[began.Partition] = time;
        }
    }

    /// <summary>Counts the times without a change, because a quiet cluster has few events.</summary>
    public void Look()
    {
        if (_samples.IsDue())
        {
            Judges(cluster.World.Now);
        }
    }

    private bool Judges(Instant time) => cluster.World.Promises.Judges(
        PromiseId, cluster.World.Damage.ExcuseForAll.Or(disturbances.ExcuseSince(time)));

    private bool HasBacklog(int broker) =>
        backlogs.ExcuseFor(new NodeId(broker), cluster.World.Now) != Excuse.None;

    private bool MayFallBehind(int broker, TopicPartition partition) =>
        IsStarved(broker) || backlogs.IsTrailing(new NodeId(broker), partition);

    /// <summary>Each fetch of this follower brings only one batch, so it may fall behind.</summary>
    private bool IsStarved(int broker) =>
        cluster.Machine(broker).Setting("replica.fetch.max.bytes", long.MaxValue) < BatchLayout.Records;

    private bool IsSteady(TopicPartition partition) =>
        cluster.World.Now.MsSince(_changedAt.GetValueOrDefault(partition)) > Disturbances.SettleMs;
}
