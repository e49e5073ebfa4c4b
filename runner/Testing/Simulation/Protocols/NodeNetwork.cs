using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Faults;

namespace Testbed.Testing.Simulation.Protocols;

/// <summary>
/// Carries messages over the links of the simulated network, without the connections that would repair their
/// loss. A link keeps their order unless a fault delays one, so that a story names each reordering.
/// </summary>
internal sealed class NodeNetwork(ProtocolRun run)
{
    private readonly Dictionary<(int From, int To), Route> _routes = [];

    public void Send(NodeIncarnation sender, NodeMachine to, Letter letter)
    {
        var from = sender.Machine;
        letter.Sent = run.Story.OnSent(from, to, letter);
        letter.SentAt = run.World.Now;
        run.Tally.Messages++;
        if (from == to)
        {
            sender.Shard.Post(new ClosureWork(() => sender.Add(letter)), 0);
            return;
        }
        var route = RouteOf(from, to);
        var hit = run.OnStep(sender, NodeStep.Send, letter.Type, to.Name);
        if (!run.Faults.HasClosed)
        {
            to.Remember(letter);
        }
        if (hit?.Effect == StepEffect.Lose || route.Link.IsCut || route.LostTypes.Contains(letter.Type))
        {
            letter.Sent?.Result = "lost";
            return;
        }
        var ticks = route.Link.SampleTicks(route.Chance.Now);
        var due = Instant.Max(run.World.After(ticks), Instant.Max(route.LastDue, route.Link.StalledUntil));
        if (hit?.Effect != StepEffect.Delay)
        {
            var isFirstHeld = route.LastDue < route.Link.StalledUntil && due == route.Link.StalledUntil;
            Deliver(to, isFirstHeld ? letter with { IsLate = true } : letter, route.LastDue = due);
        }
        if (hit is not null)
        {
            Deliver(to, letter with { IsLate = true }, due.PlusMs(hit.ForMs));
            run.Faults.LastUntil(due.PlusMs(hit.ForMs));
        }
    }

    /// <summary>Returns the types of the messages that a link loses now, once for each fault.</summary>
    public List<string> LostTypes(NodeMachine from, NodeMachine to) => RouteOf(from, to).LostTypes;

    public void Deliver(NodeMachine to, Letter letter, Instant due) => run.World.At(due, () =>
    {
        if (to.Process is { Shard.IsAlive: true } process)
        {
            process.Add(letter);
        }
        else
        {
            letter.Sent?.Result = $"{to.Name} was down";
        }
    });

    private Route RouteOf(NodeMachine from, NodeMachine to)
    {
        var key = (from.Id.Value, to.Id.Value);
        if (!_routes.TryGetValue(key, out var route))
        {
            var chance = run.World.TimedStream("message-delay", key.Item1, key.Item2);
            _routes[key] = route = new Route(run.World.Network.LinkOf(from.Id, to.Id), chance);
        }
        return route;
    }

    private sealed record Route(Link Link, TimedStream Chance)
    {
        public List<string> LostTypes { get; } = [];

        public Instant LastDue { get; set; }
    }
}
