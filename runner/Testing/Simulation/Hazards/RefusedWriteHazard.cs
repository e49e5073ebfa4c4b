using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Testing.Common;
using Testbed.Wire;

namespace Testbed.Testing.Simulation.Hazards;

/// <summary>
/// Refuses the next Produce request of each service, and delays its connection. The service can then send
/// further requests before it learns of the refusal.
/// </summary>
internal sealed class RefusedWriteHazard(HazardScene scene, NodeId machine) : IMessageWatcher
{
    private const long DelayMs = 1_000;
    private const long InputPauseMs = 200;    // so that each result gets a request of its own

    private bool _isRefusing;

    /// <summary>Lets the inputs come one by one, when the services are ready for them.</summary>
    public static void BeginAmong(HazardScene scene, HazardFeed feed)
    {
        new ServiceSteps(scene).WaitUntilDone();
        Begin(scene);
        while (feed.HasNext)
        {
            feed.WriteNext();
            scene.Sleep(InputPauseMs);
        }
    }

    public static void Begin(HazardScene scene)
    {
        var world = scene.Run.World;
        foreach (var id in scene.IsControl ? [] : scene.Run.GivenPlan.Scenario!.MachineIds)
        {
            var hazard = new RefusedWriteHazard(scene, new NodeId(id));
            world.Trace.AddMessageWatcher(hazard);
            world.Network.Refusals.Add(id, skip: 0, Instant.Never, hazard.OnRefused);
        }
    }

    /// <summary>An ApiVersions request stands in for the refused one.</summary>
    public void OnSent(World world, in NetworkMessage message)
    {
        if (_isRefusing && message.From == machine && message.Api == ApiKey.ApiVersions)
        {
            _isRefusing = false;
            world.Network.HoldSending(world.Now.PlusMs(DelayMs));
        }
    }

    public void OnReceived(World world, in NetworkMessage message, Instant leftAt)
    {
    }

    private void OnRefused()
    {
        _isRefusing = true;
        var name = scene.Run.Journal.NameOf(machine.Value);
        scene.Tell($"a broker refused a write of {name} after {CallWords.Time(DelayMs)}, and took the next");
        scene.AllowExits(DelayMs);
    }
}
