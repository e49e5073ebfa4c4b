using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Histories;
using Testbed.Node.Followers;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;
using Testbed.Node.Replication;
using Testbed.Sim.Clusters;
using Testbed.Wire;

namespace Testbed.Sim.Strict;

/// <summary>
/// Checks that a quiet cluster holds no election in the quorum, fences no broker, shrinks no ISR and
/// truncates no log. In any plan, a log goes offline only after a fault of its node's disks.
/// </summary>
internal sealed class ChangesHaveCauses(Cluster cluster, Disturbances disturbances) : IOracle
{
    public const string PromiseId = "E4";

    private readonly Dictionary<TopicPartition, Instant> _changedAt = [];
    private readonly Samples _samples = new(cluster.World);

    AppendEvents IOracle.Reads => AppendEvents.None;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is LogWentOffline offline && !world.Node(node).HasHurtDisk && !world.Damage.IsAny)
        {
            world.Fail(new(PromiseId, $"{offline.Partition} goes offline on sound disks"), node);
        }
        var words = happened switch
        {
            QuorumRoleChanged change => $"the node becomes {change.Role} in quorum epoch {change.Epoch}",
            BrokerChanged { IsActive: false } change => $"broker {change.Broker} is fenced",
            DemotionChanged { Demotion: { } demotion } => demotion.Words,
            BrokerRegistering => "the broker registers again",
            PartitionChanged { Before: { } before, After: var after } change
                when before.Isr.Except(after.Isr).Any(after.Replicas.Contains)
                    && IsSteady(change.Partition) =>
                $"the ISR of {change.Partition} shrinks to {string.Join(',', after.Isr)}",
            IsrChangeRefused refusal when time.MsSince(disturbances.ChangedAt) > Disturbances.ChangeMs =>
                $"an ISR change of {refusal.Partition} gets {refusal.Error.KafkaName()}",
            LogTruncated log when log.StartOffset < log.EndOffset && IsSteady(log.Partition) =>
                $"{log.Partition} is truncated to {log.EndOffset}",
            _ => null,
        };
        if (words is not null && Judges(time))
        {
            world.Fail(new BrokenPromise(PromiseId, $"{words}, which no fault or operator explains"), node);
        }
        if (happened is DemotionChanged { Demotion: not null } && disturbances.IsSettledSince(time))
        {
            world.Trace.Mark(node, "demoted-without-fault");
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
        PromiseId, disturbances.ExcuseSince(time).Or(cluster.World.Damage.ExcuseForAll));

    private bool IsSteady(TopicPartition partition) =>
        cluster.World.Now.MsSince(_changedAt.GetValueOrDefault(partition)) > Disturbances.ChangeMs;
}
