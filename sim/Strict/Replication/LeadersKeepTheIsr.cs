using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Followers;
using Testbed.Node.Replication;
using Testbed.Sim.Clusters;

namespace Testbed.Sim.Strict;

/// <summary>
/// Checks a leader's ISR requests against the times of its writes and of its followers' fetches. A follower
/// leaves the ISR after replica.lag.time.max.ms, neither sooner nor much later. Nothing is committed while
/// the ISR is smaller than min.insync.replicas. A follower whose disk refuses records leaves at once. A
/// silent follower does not join.
/// </summary>
internal sealed class LeadersKeepTheIsr(Cluster cluster, CutOffLeadersRefuse fetches) : IOracle
{
    public const string PromiseId = "I15";

    private const long SlackMs = 100;

    /// <summary>
    /// A leader's request may keep its next one waiting for this long after the metadata shows the result.
    /// </summary>
    private const long RequestMs = 4_000;

    private readonly Dictionary<(NodeId Leader, TopicPartition Partition, int Follower), Progress> _rows = [];
    private readonly Dictionary<NodeId, Instant> _busyUntil = [];
    private readonly Dictionary<NodeId, Instant> _requestedAt = [];
    private Instant _lookAt;

    private Instant Now => cluster.World.Now;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        switch (happened)
        {
            case LeadershipBegan began:
                foreach (var follower in cluster.Brokers)
                {
                    _rows[(node, began.Partition, follower)] = new Progress { CaughtUpAt = time };
                }
                break;
            case FollowerFetched fetch
                when _rows.TryGetValue((node, fetch.Partition, fetch.Follower.Value), out var row):
                (row.End, row.StuckSince) = (fetch.End, Instant.Never);
                row.CaughtUpAt = fetch.End >= Find(node, fetch.Partition)?.Log.EndOffset
                    ? time
                    : row.CaughtUpAt;
                break;
            case IsrChangeRequested request when Find(node, request.Partition) is { } leader:
                CheckRequest(node, leader);
                break;
            case HighWatermarkMoved { IsLeader: true } moved when Find(node, moved.Partition) is { } leader:
                CheckCommit(node, leader);
                break;
            default:
                break;
        }
    }

    public void Look()
    {
        if (Now < _lookAt)
        {
            return;
        }
        _lookAt = Now.PlusMs(SlackMs);
        foreach (var machine in cluster.Machines)
        {
            foreach (var leader in machine.Running?.Partitions.All.Where(static it => it.IsLeader) ?? [])
            {
                LookAt(machine, leader);
            }
        }
    }

    private static long LagMs(BrokerMachine machine) => machine.Setting("replica.lag.time.max.ms", 30_000);

    private void LookAt(BrokerMachine machine, Partition leader)
    {
        var (node, leading) = (machine.Node.Id, leader.Leading!);
        if (leading.Proposed is not null || machine.Node.IsPaused || machine.DiskTroubles > 0
            || machine.IsStopping)
        {
            _busyUntil[node] = Instant.Max(Now, machine.Node.PausedUntil).PlusMs(RequestMs);
        }
        foreach (var id in leading.Assignment.Replicas.Where(id => id != node.Value))
        {
            var row = _rows[(node, leader.Name, id)];
            var isStuck = leading.Assignment.Isr.Contains(id) && row.End < leader.Log.WrittenEnd;
            row.StuckSince = isStuck ? Instant.Min(row.StuckSince, Now) : Instant.Never;

            var isFull = isStuck && LacksRoom(leader, id);
            if (isFull && !row.WasFull && IsIdleSince(node, row.LookedAt))
            {
                Fail(node, leader, $"keeps follower {id} in the ISR, whose disk refuses its records");
            }
            (row.WasFull, row.LookedAt) = (LacksRoom(leader, id), Now);

            // The leader looks for lagging followers twice per replica.lag.time.max.ms.
            if (isStuck && Now.MsSince(row.StuckSince) - LagMs(machine) > LagMs(machine) / 2 + 2 * SlackMs
                && Now.MsSince(_busyUntil.GetValueOrDefault(node)) > LagMs(machine) / 2)
            {
                Fail(
                    node, leader, $"keeps follower {id} in the ISR, which has lagged since {row.StuckSince}");
            }
        }
    }

    private bool LacksRoom(Partition leader, int follower) =>
        leader.Leading!.Find(follower) is { LacksRoom: true }
        && cluster.Machine(follower).Node.Disks.Any(static disk => disk.Volume.WasCrowded);

    /// <summary>Whether no earlier request can have delayed a request of the node since then.</summary>
    private bool IsIdleSince(NodeId node, Instant time) =>
        _busyUntil.GetValueOrDefault(node) < time
        && (!_requestedAt.TryGetValue(node, out var at) || at.PlusMs(RequestMs) < time);

    private void CheckRequest(NodeId node, Partition leader)
    {
        cluster.World.Promises.Count(PromiseId);
        _requestedAt[node] = Now;
        var (isr, proposed) = (leader.Leading!.Assignment.Isr, leader.Leading.Proposed!);
        foreach (var id in isr.Except(proposed))
        {
            var row = _rows[(node, leader.Name, id)];
            row.StuckSince = Instant.Never;    // the follower may be back before the next look
            if (cluster.Machine(node.Value).Running!.Demoted.Contains(id)
                && proposed.Count >= leader.Settings.MinInSyncReplicas)
            {
                cluster.World.Trace.Mark(node, "demoted-follower-dropped");
                continue;
            }
            var isFull = LacksRoom(leader, id);
            cluster.World.Trace.Mark(node, isFull ? "full-follower-dropped" : "follower-lagged");
            if (row.End >= leader.Log.EndOffset
                || (!isFull && Now.MsSince(row.CaughtUpAt) + SlackMs < LagMs(cluster.Machine(node.Value))))
            {
                Fail(node, leader, $"drops follower {id} from the ISR, which has not lagged for long enough");
            }
        }
        var needed = Offset.Max(leader.HighWatermark, leader.Leading.EpochStart);
        foreach (var id in proposed.Except(isr).Where(id => _rows[(node, leader.Name, id)].End < needed))
        {
            Fail(node, leader, $"adds follower {id} to the ISR, which has not fetched up to {needed}");
        }
        var machine = cluster.Machine(node.Value);
        foreach (var id in proposed.Except(isr).Where(IsSilent))
        {
            Fail(node, leader, $"adds follower {id} to the ISR, which has stopped fetching");
        }

        bool IsSilent(int id) => fetches.SilentMs(machine, id) > LagMs(machine) + SlackMs;
    }

    private void CheckCommit(NodeId node, Partition leader)
    {
        var image = cluster.Machine(node.Value).Running!.Metadata.Image;
        if (leader.Leading is { Assignment: { Isr.Count: var count, Replicas.Count: var all } } && count < all
            && count < ImageFacts.MinInSync(image, leader.Name.Topic, node))
        {
            Fail(node, leader, $"commits with {count} replicas in the ISR, fewer than min.insync.replicas");
        }
    }

    private Partition? Find(NodeId node, TopicPartition partition) =>
        cluster.World.Damage.IsInMetadata ? null
        : cluster.Machine(node.Value).Running?.Partitions.Find(partition.Topic, partition.Partition);

    private void Fail(NodeId node, Partition leader, string words) =>
        cluster.World.Fail(new BrokenPromise(PromiseId, $"the leader of {leader.Name} {words}"), node);

    private sealed class Progress
    {
        public Offset End { get; set; } = Offset.None;

        public Instant CaughtUpAt { get; set; }

        public Instant LookedAt { get; set; }

        public bool WasFull { get; set; }

        public Instant StuckSince { get; set; } = Instant.Never;
    }
}
