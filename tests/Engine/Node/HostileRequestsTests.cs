using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Tests.Engine.Wire;
using Testbed.Tests.Shared;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Engine.Node;

/// <summary>
/// Two clients send arbitrary valid requests. The node must keep running, respond on or close every
/// connection, and leak no buffer. SEED replays a failing round. The failure message lists its last requests.
/// </summary>
public sealed class HostileRequestsTests(ITestOutputHelper output)
{
    private const int RequestsPerRound = 100;
    private const int ControllerPort = 9093;

    private static readonly string[] Settings =
    [
        "process.roles=broker,controller",
        "listeners=PLAINTEXT://n1:9092,CONTROLLER://n1:9093",
        "controller.listener.names=CONTROLLER",
        "controller.quorum.voters=1@n1:9093",
    ];

    [Theory]
    [InlineData(NodeBench.BrokerPort)]
    [InlineData(ControllerPort)]
    public void No_valid_request_stops_the_node_or_goes_unanswered_or_leaks(int port)
    {
        var seed = TestSeed.Next(output);
        for (var round = 0; round < (LongTheoryAttribute.IsWanted ? 60 : 15); round++)
        {
            Play(unchecked(seed + round), port);
        }
    }

    private void Play(int seed, int port)
    {
        var random = new Random(seed);
        var bench = new NodeBench((ulong)(uint)seed, Settings);
        bench.Oracles.SkipTransactionChecks();    // the clients write arbitrary markers
        var apis = ServedBy(bench, port);
        var requests = new HostileRequests(random, apis);
        Furnish(bench, requests);
        bench.World.Network.ResetConnections(new NodeId(1), new NodeId(2));
        bench.RunForMs(1_000);
        var before = bench.BrokerLeases;

        var clients = new[] { new HostileClient(bench, port), new HostileClient(bench, port) };
        for (var i = 0; i < RequestsPerRound && bench.World.Violation is null; i++)
        {
            clients[random.Next(2)].Send(requests.Next(out var version), version);
            bench.RunForMs(random.Next(4) == 0 ? random.Next(200) : 0);
        }
        bench.World.RunWhile(() => !clients.All(client => client.IsSettled), bench.World.Now.PlusMs(60_000));
        bench.World.Network.ResetConnections(new NodeId(1), new NodeId(2));
        bench.World.RunWhile(() => bench.BrokerLeases != before, bench.World.Now.PlusMs(60_000));

        var isFine = bench.World.Violation is null
            && clients.All(client => client.IsSettled)
            && bench.BrokerLeases == before;
        Assert.True(isFine, Report(seed, bench, clients, before));
    }

    private static string Report(int seed, NodeBench bench, HostileClient[] clients, int before)
    {
        var lines = new List<string>
        {
            $"SEED={seed}: {bench.World.Violation?.ToString() ?? "no violation"}",
            $"leases before {before}, after {bench.BrokerLeases}",
        };
        foreach (var client in clients)
        {
            lines.Add(client.IsSettled ? "settled, its last requests:" : "unanswered, its last requests:");
            lines.AddRange(client.LastRequests);
        }
        lines.Add($"{bench.World.Error}");
        return string.Join('\n', lines);
    }

    private static List<ApiKey> ServedBy(NodeBench bench, int port)
    {
        var answer = bench.Ask<ApiVersionsResponse>(bench.Connect(port), new ApiVersionsRequest(), 0);
        return answer.ApiKeys.Select(api => (ApiKey)api.ApiKey).ToList();
    }

    private static void Furnish(NodeBench bench, HostileRequests requests)
    {
        var client = bench.Connect();
        foreach (var name in (string[])["a", "b"])
        {
            bench.CreateTopic(client, name, partitions: 2);
            requests.Names.Insert(0, name);
            var produced = bench.Produce(name, "value");
            requests.Batches.Add(produced.TopicData[0].PartitionData[0].Records);
            bench.Ask<ProduceResponse>(client, produced, 9);
        }
        requests.Names.InsertRange(0, ["g", JoinGroup(bench, client, "g")]);
        var metadata = bench.Ask<MetadataResponse>(client, new MetadataRequest { Topics = null }, 12);
        requests.Ids.AddRange(metadata.Topics.Select(topic => topic.TopicId));
        var fetch = NodeBench.Fetch("a", 0, waitMs: 0);
        fetch.SessionEpoch = 0;
        requests.Session = bench.Ask<FetchResponse>(client, fetch, 12).SessionId;
    }

    /// <summary>Gives the member's id.</summary>
    private static string JoinGroup(NodeBench bench, RawClient client, string group)
    {
        _ = bench.Ask<FindCoordinatorResponse>(client, new FindCoordinatorRequest { Key = group }, 3);
        var join = new JoinGroupRequest
        {
            GroupId = group,
            SessionTimeoutMs = 30_000,
            ProtocolType = "consumer",
            Protocols = [new() { Name = "range" }],
        };
        while (true)
        {
            var joined = bench.Ask<JoinGroupResponse>(client, join, 3);
            if (joined.ErrorCode == ErrorCode.None)
            {
                return joined.MemberId;
            }
            bench.RunForMs(10);
        }
    }
}
