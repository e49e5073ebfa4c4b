using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Node.Settings;

namespace Testbed.Maintenance.Procedures;

/// <summary>
/// The maintenance procedures. `testbed maintain` and the simulator run this same code. Each method throws a
/// <see cref="MaintenanceException"/> if its procedure stops, and the same call then continues it.
/// </summary>
internal sealed class Procedures
{
    private readonly ProcedureRun _run;
    private readonly HealthWaits _health;
    private readonly ProcedureSteps _steps;

    public Procedures(
        ClusterQueries queries, INodeControl nodes, IProcedureWatcher watcher, ProcedureOptions options)
    {
        _run = new ProcedureRun(queries, nodes, watcher, options);
        _health = new HealthWaits(_run);
        _steps = new ProcedureSteps(_run, _health);
    }

    /// <summary>
    /// Waits until the cluster has no problem that would hold up a procedure, and tidies up after ended ones.
    /// </summary>
    public async EngineTask Wait()
    {
        await _health.LookAtAll();
        await _health.UntilHealthy([], triesRestarts: false);
        if (!_run.Options.IsDryRun && await _run.Ask(_run.Claims.FindLiving) is null)
        {
            await _steps.ForgetFinished();
            await new ReplicaSpreader(_run, _health).ForgetThrottles();
        }
    }

    public EngineTask Restart(IReadOnlyList<int> nodes, bool upgrades, KafkaLimits? kafka) =>
        Follow(new RestartProcedure(_run, _health, _steps) { Upgrades = upgrades, Kafka = kafka }.Run(nodes));

    /// <inheritdoc cref="AddProcedure"/>
    public EngineTask Add(int node, Listener? listener, bool onlyJoins) => Follow(
        new AddProcedure(_run, _health, _steps) { Listener = listener, OnlyJoins = onlyJoins }.Run(node));

    public EngineTask Drain(int node) => Follow(new RemoveProcedure(_run, _health, _steps).Drain(node));

    public EngineTask Remove(int node) => Follow(new RemoveProcedure(_run, _health, _steps).Run(node));

    public EngineTask ReplaceDisk(int node, bool knowsClusterId) =>
        Follow(new DiskProcedure(_run, _health, _steps) { KnowsClusterId = knowsClusterId }.Run(node));

    public EngineTask Backup(IReadOnlyList<int> nodes, bool isDown) =>
        Follow(new BackupProcedure(_run, _health, NodeAction.Backup) { MayBeDown = isDown }.Run(nodes));

    public EngineTask Restore(IReadOnlyList<int> nodes, bool isDown) =>
        Follow(new BackupProcedure(_run, _health, NodeAction.Restore) { MayBeDown = isDown }.Run(nodes));

    private async EngineTask Follow(EngineTask procedure)
    {
        try
        {
            await procedure;
        }
        catch (MaintenanceException error)
        {
            _run.Watcher.OnFailing(error.Message);
            await _run.Commands.StartOwed();
            throw await _run.Commands.WithState(error);
        }
    }
}
