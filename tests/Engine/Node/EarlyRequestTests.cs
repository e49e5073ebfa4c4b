using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Settings;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

public sealed class EarlyRequestTests
{
    [Theory]
    [InlineData(15_000, ErrorCode.None)]
    [InlineData(40_000, ErrorCode.LeaderNotAvailable)]
    public void A_request_waits_for_the_other_controller_unless_that_takes_long(int lateMs, ErrorCode error)
    {
        var world = new World(1);
        world.AddNode(new NodeId(1), Start);
        world.RunForMs(100);
        RawClient client = null!;
        world.AddNode(new NodeId(3), shard => client = new RawClient(shard, new NetworkAddress("n1", 9092)));
        world.RunForMs(100);

        client.Send(new ApiVersionsRequest(), 0, 0);
        world.RunForMs(lateMs);
        world.AddNode(new NodeId(2), Start);
        world.RunForMs(10_000);

        Assert.Equal(error, client.Read<ApiVersionsResponse>(0, 0).ErrorCode);
    }

    private static void Start(IShard shard)
    {
        var host = $"n{shard.Id.Node}";
        var settings = new Dictionary<string, string>
        {
            ["node.id"] = $"{shard.Id.Node}",
            ["log.dirs"] = "data",
            ["process.roles"] = "broker,controller",
            ["listeners"] = $"PLAINTEXT://{host}:9092,CONTROLLER://{host}:9093",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.voters"] = "1@n1:9093,2@n2:9093",
        };
        var node = new Testbed.Node.Node(shard, NodeSettingsReader.Read(settings, host).Settings!);
        Assert.Null(node.Listen());
        _ = node.Boot();
    }
}
