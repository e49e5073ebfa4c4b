using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Models.Histories;
using Testbed.Node.Quorum;
using Testbed.Sim.Clusters;
using Testbed.Sim.Plans;
using Testbed.Sim.Workloads;

namespace Testbed.Sim.Runs;

/// <summary>
/// Checks the part of promise V8 that holds during faults. If `testbed health` passes, then at some time of
/// the check the quorum had a leader, and each of its brokers ran. Each voter has run shortly before.
/// </summary>
internal sealed class HealthUnderFaults(Cluster cluster) : IOracle
{
    private readonly HashSet<NodeId> _leaders = [];
    private readonly Dictionary<int, Instant> _crashedAt = [];
    private Instant? _ledUntil;

    AppendEvents IOracle.Reads => AppendEvents.None;

    private World World => cluster.World;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is QuorumRoleChanged { Role: RaftRole.Leader })
        {
            _leaders.Add(node);
        }
        else if (happened is QuorumRoleChanged or NodeCrashed && _leaders.Remove(node))
        {
            _ledUntil = time;
        }
        if (happened is NodeCrashed)
        {
            _crashedAt[node.Value] = time;
        }
    }

    public async EngineTask Run(ClientContext client, HealthWatcherPlan plan)
    {
        var random = client.Shard.Random("health");
        await client.Shard.Delay(random.Between(1, plan.PauseMsMax));
        while (client.Expected.IsWorkTime)
        {
            var (began, offline) = (World.Now, WithOfflineDirectory());
            var check = await HealthCheck.Run(new ClusterQueries(client.Cluster));
            World.Trace.Mark(client.Node, check.Problems.Count == 0 ? "health-passed" : "health-failed");
            if (check.Problems.Count == 0 && World.Promises.Judges(HealthIsTrue.PromiseId)
                && Overlooked(check, began, offline) is { } fact)
            {
                client.Check(new BrokenPromise(HealthIsTrue.PromiseId, $"health passes, but {fact}"));
            }
            await client.Shard.Delay(random.Between(1, plan.PauseMsMax));
        }
    }

    /// <summary>A directory stays offline until its process ends.</summary>
    private List<Testbed.Node.Node> WithOfflineDirectory() =>
    [
        .. cluster.Machines.Where(static it => it.IsBroker).Select(static it => it.Running)
            .OfType<Testbed.Node.Node>().Where(static it => it.Directories.Any(one => one.IsOffline)),
    ];

    private string? Overlooked(HealthCheck check, Instant began, List<Testbed.Node.Node> offline)
    {
        if (cluster.Machines.Find(it => offline.Contains(it.Running!)) is { } broken
            && check.IsRunningBroker(broken.Node.Id.Value))
        {
            return $"broker {broken.Node.Id} has an offline directory";
        }
        if (_leaders.Count == 0 && !(_ledUntil >= began))
        {
            return "the quorum has no leader";
        }
        var silent = check.Members.Where(id => cluster.Has(new NodeId(id))
            && World.Node(new NodeId(id)).Shard is null
            && began.MsSince(_crashedAt[id]) > (check.IsBroker(id) ? 0 : 2 * HealthRules.VoterLagMsMax));
        return silent.Select(static id => $"node {id} is down").FirstOrDefault();
    }
}
