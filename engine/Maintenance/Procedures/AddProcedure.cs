using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;
using Testbed.Node.Settings;

namespace Testbed.Maintenance.Procedures;

/// <summary>
/// Starts a new node. A broker gets its share of the replicas, and a controller becomes a voter.
/// </summary>
internal sealed class AddProcedure(ProcedureRun run, HealthWaits health, ProcedureSteps steps)
{
    public const string Name = "add";

    /// <summary>The listener of a controller; null for a node that is only a broker.</summary>
    public Listener? Listener { get; init; }

    /// <summary>If true, the node must be a new broker, and gets no replicas.</summary>
    public bool OnlyJoins { get; init; }

    public async EngineTask Run(int node)
    {
        var first = await health.LookAtAll();
        if (Listener is not null)
        {
            await steps.RequireDynamicQuorum();
        }
        if (first.NodesWith(static it => it.Kind == ClusterProblem.VoterReplaced).Contains(node))
        {
            throw new MaintenanceException(
                StopCause.NodeExists,
                $"controller {node} has returned with a new metadata directory, so first run testbed quorum "
                    + $"remove-controller --controller-id {node}");
        }
        if (OnlyJoins && (first.IsRunningBroker(node) || first.Voter(node) is not null))
        {
            throw new MaintenanceException(
                StopCause.NodeExists, $"node {node} is already running. Give the id of a new broker");
        }
        await run.Claimed(Name, node, _ => Join(node));
        if (OnlyJoins || !await MayMove(node))
        {
            return;
        }
        await run.Claimed(Name, node, async _ =>
        {
            await new BrokerCordon(run, health, steps, node).Lift();
            await new ReplicaSpreader(run, health).Spread();
            return true;
        });
        await steps.ElectPreferredLeaders();
    }

    private async EngineTask<bool> Join(int node)
    {
        var now = await health.Look();
        if (!await IsRunning(node, now))
        {
            // The quorum lists a stopped observer for a few seconds, so its command must run anyway.
            await run.Commands.Start(node, now.Observer(node) is null ? null : IsObserver);
        }
        if (Listener is null && (now.IsBroker(node) || now.Voter(node) is null))
        {
            await run.Until(
                ProcedureRun.StepMs,
                StopCause.NotReturned,
                $"see the log of node {node}",
                async () => (await health.LookOnce()).IsRunningBroker(node) ? null : "it has not joined");
        }
        else if (Listener is not null && now.Voter(node) is null)
        {
            await steps.AddVoter(node, Listener);
        }
        return true;

        async EngineTask<bool> IsObserver() => (await health.Look()).Observer(node) is not null;
    }

    private async EngineTask<bool> IsRunning(int node, HealthCheck now) =>
        (now.IsBroker(node) || now.Voter(node) is not null)
        && await run.Ask(() => NodeProbe.Running(run.Queries, now, [node])) is [_];

    private async EngineTask<bool> MayMove(int node)
    {
        if (run.IsPretending)
        {
            run.Announce($"spread the replicas over all brokers, if node {node} is one");
            return false;
        }

        // A node with both roles can be a voter before its broker has registered.
        var now = await health.LookAfterStart(it => !it.IsBroker(node), $"node {node} may also be a broker");
        var obstacles = now.Problems.FindAll(it => (it.IsDown || it.NeedsRestart) && it.Node != node);
        if (obstacles is [var first, ..])
        {
            run.Note(
                $"node {node} has joined, but no replicas were moved, because {first.Words}. Mend that and "
                + "run this again, or remove that node");
            return false;
        }
        await health.UntilHealthy([], triesRestarts: false);
        if (!(await health.Look()).IsBroker(node))
        {
            run.Note($"node {node} is a voter. No replicas were moved, because no broker has this id");
            return false;
        }
        return true;
    }
}
