using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Requests.Relaying;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Xunit;

namespace Testbed.Tests.Sim;

/// <summary>A connection on a network shard behaves like one on the main shard.</summary>
public sealed class RelayTests
{
    private const ulong Seeds = 30;

    [Fact]
    public void Bytes_arrive_in_order_in_both_directions_while_the_server_pauses()
    {
        for (var seed = 1UL; seed <= Seeds; seed++)
        {
            var (pair, random) = (Relayed(seed), new Prng(seed));
            var bytes = new byte[random.Below(600_000)];
            random.Fill(bytes);
            foreach (var piece in bytes.Chunk(500 + random.Below(50_000)))
            {
                pair.Client.Send(piece);
                pair.Server.Send(piece);
                pair.Server.Connection!.PauseReading();
                var before = pair.Server.Received.Count;
                Run(pair, random.Below(3));
                Assert.Equal(before, pair.Server.Received.Count);
                pair.Server.Connection.ResumeReading();
                Run(pair, random.Below(3));
            }
            Run(pair);
            Assert.True(bytes.SequenceEqual(pair.Server.Received), $"input of seed {seed}");
            Assert.True(bytes.SequenceEqual(pair.Client.Received), $"output of seed {seed}");
            Assert.Equal((0, 0), (pair.Server.Connection!.UnsentBytes, pair.World.LeakedLeases()));
        }
    }

    [Theory]
    [InlineData(CloseReason.Remote)]
    [InlineData(CloseReason.Reset)]
    public void A_paused_server_gets_the_last_bytes_before_the_close(CloseReason reason)
    {
        var pair = Relayed(1);
        pair.Server.Connection!.PauseReading();
        pair.Client.Send("last");
        Run(pair);
        if (reason == CloseReason.Reset)
        {
            pair.World.Network.ResetConnections(Pair.ServerId, Pair.ClientId);
        }
        pair.Client.Connection!.Close(CloseReason.Local);
        Run(pair);
        Assert.Null(pair.Server.Closed);

        pair.Server.Connection.ResumeReading();
        Run(pair);

        Assert.Equal(("last", reason), (pair.Server.ReceivedText, pair.Server.Closed));
    }

    [Fact]
    public void A_paused_server_holds_the_client_back()
    {
        var pair = Relayed(1);
        pair.Server.Connection!.PauseReading();
        pair.Client.Send(new byte[8_000_000]);
        Run(pair);
        Assert.InRange(pair.Client.Connection!.UnsentBytes, 1, 8_000_000);
    }

    [Fact]
    public void A_close_during_traffic_is_reported_once_and_releases_all_buffers()
    {
        for (var seed = 1UL; seed <= 10 * Seeds; seed++)
        {
            var (pair, random) = (Relayed(seed), new Prng(seed));
            pair.Server.Reaction = static (server, heard) => server.Send(heard == "received" ? "echo" : "");
            pair.Client.Send(new byte[50_000]);
            foreach (var side in new[] { pair.Client, pair.Server }.Skip(random.Below(2)))
            {
                Run(pair, random.Below(8));
                side.Connection!.Close(CloseReason.Local);
            }
            Run(pair);
            Assert.Single(pair.Server.Heard.SkipWhile(static heard => heard.Split(':')[0] != "closed"));
            Assert.Equal(0, pair.World.LeakedLeases());
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_cluster_with_network_shards_keeps_its_promises(ulong seed)
    {
        var run = new PlanRun(PlanDraw.WithShards(PlanDraw.Of(seed, durationMs: 3_000, replicasMax: 3), 4));
        Assert.Null(run.Run().Violation);
        Assert.Contains("connection-relayed", run.World.Trace.Marks.Keys);
    }

    private static void Run(Pair pair, long ms = 60_000) =>
        Assert.True(pair.World.RunForMs(ms), $"seed {pair.World.Seed}: {pair.World.Violation}");

    private static Pair Relayed(ulong seed)
    {
        var pair = Pair.New(seed);
        var (main, address) = (pair.Server.Shard, new NetworkAddress("n1", 9093));
        var network = main.StartNetworkShard();
        main.Network.ListenFor(address, [(network, new ConnectionRelay(network, main, pair.Server))]);
        pair.Client.Shard.Network.Connect(address, pair.Client, 0, pair.Client.Shard.Now.PlusMs(10_000));
        Run(pair);
        return pair;
    }
}
