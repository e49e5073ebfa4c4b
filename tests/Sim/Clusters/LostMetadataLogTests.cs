using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Settings;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Node 1 is the only controller, and nodes 2 and 3 are brokers.</summary>
public sealed class LostMetadataLogTests
{
    private readonly SortedDictionary<int, string> _fatalErrors = [];

    [Fact]
    public void A_broker_ends_instead_of_serving_stale_metadata()
    {
        var world = new World(1);
        world.AddNode(new NodeId(1), shard => _ = Run(shard));
        var broker = world.AddNode(new NodeId(2), shard => _ = Run(shard));
        world.RunForMs(5_000);
        broker.Disks[0].Faults = new FaultOn(DiskRequestKind.Write, new DiskFault(IoStatus.Failed));
        world.AddNode(new NodeId(3), shard => _ = Run(shard));    // its registration changes the metadata
        world.RunForMs(5_000);

        Assert.Equal([2], _fatalErrors.Keys);
        Assert.StartsWith("the metadata log has failed", _fatalErrors[2]);
    }

    private async EngineTask Run(IShard shard)
    {
        var id = shard.Id.Node.Value;
        KeyValuePair<string, string>[] given =
        [
            new("node.id", $"{id}"),
            new("process.roles", id == 1 ? "controller" : "broker"),
            new("listeners", id == 1 ? "CONTROLLER://n1:9093" : $"PLAINTEXT://n{id}:9092"),
            new("controller.listener.names", "CONTROLLER"),
            new("controller.quorum.voters", "1@n1:9093"),
            new("cluster.id", "one"),
            new("log.dirs", "data"),
        ];
        var node = new Testbed.Node.Node(shard, NodeSettingsReader.Read(given, $"n{id}").Settings!);
        Assert.Null(node.Listen());
        Assert.Null((await node.Boot()).Problem);
        _fatalErrors[id] = await node.WaitForFatalError();
    }
}
