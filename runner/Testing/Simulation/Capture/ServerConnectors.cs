using System;
using System.Collections.Generic;
using Testbed.Testing.Simulation.Stage;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>Knows the connectors of a run, and finds those that share a slot or a publication.</summary>
internal sealed class ServerConnectors
{
    private readonly List<Connector> _all = [];

    public static ServerConnectors Of(PartSet parts) => parts.Get(static () => new ServerConnectors());

    /// <summary>Call outside the fiber. Throws if Debezium would refuse the new connector.</summary>
    public ChangeFeed Connect(ChangeSlot slot, ConnectorSetup setup)
    {
        // A connector that the test has stopped may be replaced.
        var others = _all.FindAll(one => setup.Streams && one.Setup.Streams
            && one.Feed.Slot.Server == slot.Server && (one.Service.IsRunning || one.Service.IsAwaited));
        if (others.Find(one => one.Setup.SlotName == setup.SlotName) is { } owner)
        {
            throw new InvalidOperationException($"{owner.Service.Name} uses the replication slot "
                + $"{setup.SlotName} on this server already. Give each connector its own slot.name.");
        }
        var publication = setup.Plugin.Publication;
        var sharing = others.FindAll(one => publication is not null && one.Feed.Slot == slot
            && one.Setup.Plugin.Publication?.Name == publication.Name);
        if (publication is { IsFiltered: true } && !slot.HasPublication(publication.Name)
            && sharing is [{ Setup.Plugin.Publication.IsForAllTables: true } creator, ..])
        {
            throw new InvalidOperationException($"Debezium cannot filter the publication {publication.Name}, "
                + $"because {creator.Service.Name} has created it for all tables. Give each connector its "
                + "own publication.name.");
        }
        var feed = new ChangeFeed(slot, setup);
        foreach (var other in sharing)
        {
            other.Feed.Rivals.AddRange(publication!.IsFiltered ? [setup] : []);
            feed.Rivals.AddRange(other.Setup.Plugin.Publication!.IsFiltered ? [other.Setup] : []);
        }
        return feed;
    }

    /// <summary>Call with the result of <see cref="Connect"/>, once it has a service.</summary>
    public void Add(ChangeFeed feed, ConnectorSetup setup, SimulatedService service) =>
        _all.Add(new Connector(feed, setup, service));

    private sealed record Connector(ChangeFeed Feed, ConnectorSetup Setup, SimulatedService Service);
}
