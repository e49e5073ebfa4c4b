using System;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Extremes;

/// <summary>
/// Sends extreme requests to a simulated node with low limits. Unlike a real node, it replays exactly, runs
/// under the oracles, and lets minutes pass for the timers that the requests have set.
/// </summary>
public sealed class SimulatedExtremeTests
{
    private const int Rounds = 8;
    private const int RequestMaxBytes = 2_000_000;

    public static TheoryData<int> Seeds => new(Enumerable.Range(1, int.Parse(
        Environment.GetEnvironmentVariable("EXTREME_SEEDS") ?? "3", CultureInfo.InvariantCulture)));

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Set", "Slow")]
    public void No_well_formed_request_breaks_a_promise_or_the_next_start(int seed)
    {
        var random = new Random(seed);
        var bench = new NodeBench(
            (ulong)seed,
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:ANONYMOUS",
            "offsets.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1",
            "group.initial.rebalance.delay.ms=0",
            "offsets.retention.minutes=1",
            "offsets.retention.check.interval.ms=20000").WithHeap(mebibytes: 16);
        bench.Machine.YieldPercent = 10;
        bench.Oracles.SkipTransactionChecks();    // the client writes arbitrary markers
        var ordinary = new OrdinaryValues(random, new NetworkAddress("n1", NodeBench.BrokerPort));
        var requests = new ExtremeRequests(random, ordinary, RequestMaxBytes);
        ordinary.Learn(bench.Ask<CreateTopicsResponse>(bench.Connect(), OrdinaryValues.Creation, 7));
        var apis = bench.Ask<ApiVersionsResponse>(bench.Connect(), new ApiVersionsRequest(), 0).ApiKeys
            .Select(static api => (ApiKey)api.ApiKey).Except([ApiKey.UnregisterBroker]).ToArray();
        bench.Ask<FindCoordinatorResponse>(bench.Connect(), new FindCoordinatorRequest(), 3);
        bench.Ask<FindCoordinatorResponse>(bench.Connect(), new FindCoordinatorRequest { KeyType = 1 }, 3);

        foreach (var request in random.GetItems(apis, Rounds * apis.Length).SelectMany(requests.Conversation))
        {
            Send(bench, ordinary, request);
        }
        bench.Restart();
        bench.RunForMs(120_000);

        Assert.Null(bench.Outcome!.Value.Problem);
        Assert.True(bench.World.Violation is null, $"{bench.World.Violation}\n{bench.World.Error}");
    }

    private static void Send(NodeBench bench, OrdinaryValues ordinary, ExtremeRequest request)
    {
        Assert.Equal(request.Api, request.Decode().ApiKey);
        var (client, world) = (bench.Connect(), bench.World);
        client.Send(request.Frame);
        world.RunWhile(() => client.IsOpen && client.Answers.Count == 0, world.Now.PlusMs(500));
        client.Answers.ForEach(answer => ordinary.Learn(request, answer));
        client.Close();
        bench.RunForMs(20);
        Assert.True(world.Violation is null, $"{request.Text}\n{world.Violation}\n{world.Error}");
    }
}
