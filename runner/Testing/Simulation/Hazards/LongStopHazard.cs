using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Hazards;

/// <summary>
/// Kills all services after one has handled a record, and before it commits that record. They start again
/// hours later. Simulating those hours would cost as much as all usual runs, so the wall clocks jump instead.
/// The brokers' clocks stay, so that retention deletes no input. The control run has only the kill.
/// </summary>
internal sealed class LongStopHazard(HazardScene scene)
{
    private const int Hours = 6;
    private const long HourMs = 3_600_000;
    private const long DownMs = 60_000;    // sessions and transactions time out, as they would in hours

    private readonly HashSet<int> _readers = [];    // by node
    private readonly HashSet<int> _workers = [];    // the readers that have made a further call
    private bool _hasBegun;

    /// <summary>Called on the fiber of each call, before its effect.</summary>
    public void OnCall(ServiceCall call)
    {
        if (_hasBegun || !EndsWork(call))
        {
            return;
        }
        _hasBegun = true;
        var (run, next) = (scene.Run, $"{call.Host.Name} {call.Words}");
        scene.Tell($"the services were down for {Hours} hours, from just before {next}");
        run.HoldServicesDown();
        run.World.At(run.World.Now.PlusMs(DownMs), () =>
        {
            foreach (var node in run.World.Nodes.Where(static it => it.Id.Value >= ScenarioPlan.FirstMachine))
            {
                node.WallOffsetMs += scene.IsControl ? 0 : Hours * HourMs;
            }
            run.ReleaseServices();
        });
        call.Host.Process.GiveWay();
    }

    /// <summary>With automatic commits, only the next Consume shows that a record is done.</summary>
    private bool EndsWork(ServiceCall call)
    {
        switch (call.Kind)
        {
            case ServiceCallKind.Consume:
                _readers.Add(call.Node);
                return false;
            case ServiceCallKind.Commit or ServiceCallKind.StoreOffset or ServiceCallKind.SendOffsets:
                return _readers.Contains(call.Node);
            case ServiceCallKind.NextConsume:
                return _workers.Contains(call.Node)
                    || (scene.Run.Journal is { UnstoredCount: 0 } journal && !journal.UnreadInputs.Any());
            default:
                _workers.UnionWith(_readers.Contains(call.Node) ? [call.Node] : []);
                return false;
        }
    }
}
