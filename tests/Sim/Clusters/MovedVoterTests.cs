using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Boot;
using Testbed.Node.Quorum;
using Testbed.Node.Settings;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A controller that is started at another address tells the others (KIP-853).</summary>
public sealed class MovedVoterTests
{
    private const int Before = 9093;
    private const int After = 9094;

    private readonly World _world = new(1);
    private readonly SortedDictionary<int, Testbed.Node.Node> _nodes = [];    // of the newest starts
    private readonly SortedDictionary<int, int> _ports = [];

    /// <summary>
    /// Of two, the other cannot ask the one that has moved for its vote: that one leads, and says from where.
    /// </summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_voter_tells_where_it_listens_now(int count)
    {
        for (var id = 1; id <= count; id++)
        {
            _ports[id] = Before;
            _world.AddNode(new NodeId(id), shard => _ = Boot(shard, count));
        }
        Until(() => _nodes.Count == count && _nodes.Values.All(node => Told(node).Count == count));

        var moved = _nodes[count].Metadata.Controller.Value;
        _world.Crash(new NodeId(moved), CrashKind.Process);
        _ports[moved] = After;
        _nodes.Remove(moved);
        _world.Restart(new NodeId(moved));
        Until(() => _nodes.Count == count && _nodes.Values.All(node => Told(node)[moved] == After));
    }

    /// <summary>Where controllers listen, as the node knows it.</summary>
    private static SortedDictionary<int, int> Told(Testbed.Node.Node node) => new(
        node.Metadata.Image.Controllers.ToDictionary(
            static one => one.ControllerId, static one => (int)one.EndPoints.Single().Port));

    private async EngineTask Boot(IShard shard, int count)
    {
        var id = shard.Id.Node.Value;
        var settings = Settings(id, _ports[id]);
        Assert.Null(await NodeFormat.Run(shard, settings, new NodeFormatOptions
        {
            InitialVoters = [.. Enumerable.Range(1, count).Select(Founder)],
            IgnoresFormatted = true,
        }));
        var node = new Testbed.Node.Node(shard, settings);
        Assert.Null(node.Listen());
        Assert.Null((await node.Boot()).Problem);
        _nodes[id] = node;
    }

    private static Voter Founder(int id) => new(new ReplicaKey(new NodeId(id), new Uuid(1, (ulong)id)))
    {
        Endpoints = [new VoterEndpoint("CONTROLLER", new NetworkAddress($"n{id}", Before))],
    };

    private void Until(Func<bool> condition) => Assert.True(
        _world.RunWhile(() => !condition(), _world.Now.PlusMs(60_000)),
        $"does not happen: {_world.Violation}");

    private static NodeSettings Settings(int id, int port) => NodeSettingsReader.Read(
        new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["node.id"] = $"{id}",
            ["cluster.id"] = "two",
            ["process.roles"] = "broker,controller",
            ["listeners"] = $"PLAINTEXT://n{id}:9092,CONTROLLER://n{id}:{port}",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.bootstrap.servers"] = $"n1:{Before},n2:{Before}",
            ["log.dirs"] = "data",
        },
        $"n{id}").Settings!;
}
