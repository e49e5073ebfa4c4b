using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Procedures;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;
using Testbed.Models.Histories;
using Testbed.Sim.Clusters;
using Testbed.Sim.Plans;
using Testbed.Wire;

namespace Testbed.Sim.Runs;

/// <summary>Brings the cluster into the dangerous state in which an operator's first task begins.</summary>
internal sealed class OperatorScene(MaintenanceStage stage, Cluster cluster, MaintainerPlan plan, Prng random)
{
    /// <summary>Enough for the nodes, and less than the tenth of a disk that the planner keeps free.</summary>
    private const long TightBytes = SimVolume.SizeBytes / 20;

    public async EngineTask Set(ClusterQueries queries, OperatorShell shell)
    {
        var node = plan.Tasks[0].Nodes[0];
        if (plan.HasThrottles)
        {
            await stage.Throttles.Set(queries.Admin, plan.Topic);
        }
        if (plan.FindsOldNote)
        {
            await LeaveNote(queries, node);
        }
        if (plan.FindsCopiesRotten)
        {
            stage.Machines.Rotten.Spoil(node);
        }
        if (plan.FindsDiskTight && random.Shuffled(cluster.Brokers.Where(it => it != node)) is [var tight, ..])
        {
            stage.Moves.TightBroker = tight;
            cluster.Machine(tight).LogDisks.ToList().ForEach(static it => it.Volume.Crowd(TightBytes));
        }
        if (plan.FindsNodeDead && stage.HasJoined(node))
        {
            shell.LetDie(node);
        }
    }

    /// <summary>Call when the operator's tasks have ended.</summary>
    public void Clear()
    {
        if (plan.FindsDiskTight && stage.Moves.TightBroker is { } tight)
        {
            cluster.Machine(tight).LogDisks.ToList().ForEach(static it => it.Volume.Uncrowd());
        }
    }

    private async EngineTask LeaveNote(ClusterQueries queries, int node)
    {
        const long SpreadMs = 2_000;
        var note = new ClaimEntry(ClaimEntry.Nobody, DiskProcedure.Name, node, ClaimStep.Starting)
        {
            Detail = stage.ListenerOf(node)?.ToString(),
            Beat = 1,
        };
        if (await new ClaimStore(queries).Write(note) != ErrorCode.None)
        {
            return;
        }
        await queries.Shard.Delay(SpreadMs);
        if (await UnfinishedWork.Find(queries) is [] && cluster.Plan.Faults.Count == 0)
        {
            const string Words = "health does not show the note of an interrupted procedure";
            cluster.World.Fail(new BrokenPromise(HealthIsTrue.PromiseId, Words), NodeId.None);
        }
    }
}
