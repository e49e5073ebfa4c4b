using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Plans;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Clients;
using Testbed.Wire;

namespace Testbed.Testing.Simulation.Hazards;

/// <summary>
/// Cuts a leader off from the other brokers just before it replicates a service's record, and then kills it.
/// The leader comes back after a follower has taken over, and truncates the record.
/// </summary>
internal sealed class LeaderLossHazard(HazardScene scene) : IMessageWatcher
{
    private const long CutMs = 300;    // enough for the response to a write with acks=1
    private const long DownMs = 30_000;

    private bool _isCutting;

    private World World => scene.Run.World;

    public void OnSent(World world, in NetworkMessage message)
    {
        if (_isCutting || message is not { Api: ApiKey.Fetch, IsResponse: true } || !IsBroker(message.To)
            || UnreplicatedPlaces(message.From) is [])
        {
            return;
        }
        _isCutting = true;
        var leader = message.From;
        var others = world.Nodes.Select(static node => node.Id)
            .Where(id => id != leader && IsBroker(id)).ToList();
        var cuts = world.Network.CutBetween(leader, others);
        world.At(world.Now.PlusMs(CutMs), () =>
        {
            world.Network.Heal(cuts);
            _isCutting = TryKill(leader, others);
        });
    }

    public void OnReceived(World world, in NetworkMessage message, Instant leftAt)
    {
    }

    private static bool IsBroker(NodeId node) => node.Value < ScenarioPlan.FirstMachine;

    /// <summary>Returns false if the followers have all records, so that the next write is tried.</summary>
    private bool TryKill(NodeId leader, List<NodeId> others)
    {
        if (UnreplicatedPlaces(leader) is not [_, ..] places)
        {
            return false;
        }
        scene.Tell($"broker {leader.Value} was killed before its followers had {CallWords.Some(places)}");
        var healsAt = scene.Run.Aimed.HealsAt;
        var returnsAt = Instant.Max(World.Now, healsAt).PlusMs(DownMs);
        scene.AllowExits(returnsAt.MsSince(World.Now));

        // Otherwise the dead leader's kernel would still deliver its last response to a follower.
        others.ForEach(other => World.Network.ResetConnections(leader, other));
        World.Crash(leader, CrashKind.Process);
        World.At(returnsAt, () => World.Restart(leader));

        // The end of the plan's duration starts all nodes that are down.
        if (World.Now < healsAt)
        {
            World.At(healsAt.PlusMs(1), () => World.Crash(leader, CrashKind.Process));
        }
        return true;
    }

    private List<string> UnreplicatedPlaces(NodeId broker)
    {
        var topics = ClientFacts.Of(scene.Run.Parts).ServiceWrites;
        return
        [
            .. (World.Node(broker).View?.Partitions ?? [])
                .Where(one => one.Role == "leader" && one.End > one.HighWatermark
                    && topics.Contains(one.Partition.Topic))
                .Select(static one => ToldRecord.PlaceOf(one.Partition, one.HighWatermark.Value)),
        ];
    }
}
