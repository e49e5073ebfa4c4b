using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Security;

/// <summary>Tests quotas and connection limits. Two quota windows give a burst of one second.</summary>
public sealed class QuotaTests
{
    private const string Guest = """{"entityType":"user","entityName":"guest"}""";
    private const string AnyUser = """{"entityType":"user","entityName":null}""";
    private const string Raw = """{"entityType":"client-id","entityName":"raw"}""";

    private readonly SecuredNode _node =
        new("authorizer.class.name=", "quota.window.num=2", "controller.quota.window.num=1");

    public QuotaTests() => Bench.CreateTopic(_node.Client(ProbeDoor.Admin), "t");

    private NodeBench Bench => _node.Bench;

    [Fact]
    public void A_producer_that_ignores_the_throttle_time_is_held_to_its_quota()
    {
        Set(Guest, "producer_byte_rate", 10_000);
        var (client, began) = (_node.LogIn(), Bench.World.Now);
        client.Answers.Clear();
        for (var i = 0; i < 21; i++)
        {
            client.Send(Bench.Produce("t", new string('v', 4_900)), 9, i);
        }
        Bench.Until(() => client.Answers.Count == 21);

        Assert.InRange(Bench.World.Now.MsSince(began), 8_900, 9_300);
        Assert.Equal(0, client.Read<ProduceResponse>(0, 9).ThrottleTimeMs);
        Assert.InRange(client.Read<ProduceResponse>(20, 9).ThrottleTimeMs, 490, 510);
        Assert.Equal(0, Produce(ProbeDoor.Admin, 50_000));
    }

    [Fact]
    public void The_most_specific_quota_applies_and_a_change_takes_effect_at_once()
    {
        Set(Raw, "producer_byte_rate", 1_000);
        Assert.InRange(Produce(ProbeDoor.Broker, 4_000), 3_000, 3_200);
        Set(AnyUser, "producer_byte_rate", 2_000);
        Assert.InRange(Produce(ProbeDoor.Broker, 4_000), 1_000, 1_100);
        Assert.InRange(Produce(ProbeDoor.Admin, 4_000), 1_000, 1_100);    // each user has an account
        Set($"{Guest},{Raw}", "producer_byte_rate", 9_000);
        Assert.Equal(0, Produce(ProbeDoor.Broker, 4_000));
    }

    [Fact]
    public void A_consumer_in_debt_gets_no_records_on_a_new_connection_and_keeps_its_session()
    {
        Produce(ProbeDoor.Admin, 5_000);
        Set(Guest, "consumer_byte_rate", 1_000);
        var first = Bench.Ask<FetchResponse>(_node.LogIn(), NodeBench.Fetch("t", 0, 0), 12);
        var (client, request) = (_node.LogIn(), NodeBench.Fetch("t", 0, waitMs: 9_000));
        request.SessionEpoch = 0;

        var empty = Bench.Ask<FetchResponse>(client, request, 12);
        var next = new FetchRequest { SessionId = empty.SessionId, SessionEpoch = 1 };
        var later = Bench.Ask<FetchResponse>(client, next, 12);

        Assert.InRange(first.ThrottleTimeMs, 4_000, 4_100);
        Assert.InRange(empty.ThrottleTimeMs, 3_900, 4_150);
        Assert.Equal((true, false, true), (HasRecords(first), HasRecords(empty), HasRecords(later)));

        static bool HasRecords(FetchResponse one) => one.Responses[0].Partitions[0].Records.SizeBytes > 0;
    }

    [Fact]
    public void Fetches_without_records_count_too()
    {
        Set(Guest, "consumer_byte_rate", 15);

        Assert.Equal(2_000, _node.Ask(ProbeDoor.Broker, NodeBench.Fetch("t", 0, 0), 12)!.ThrottleTimeMs);
    }

    [Theory]
    [InlineData("producer_byte_rate", 2_000)]
    [InlineData("consumer_byte_rate", 2_000)]
    [InlineData("request_percentage", 0.1)]
    public void A_quota_changes_the_time_of_a_dialogue_but_not_its_results(string key, double value)
    {
        Set(Guest, key, value);
        var (limited, free) = (WriteAndRead(), new QuotaTests().WriteAndRead());

        Assert.Equal(free.Results, limited.Results);
        Assert.InRange(limited.Ms - free.Ms, 3_000, 30_000);
    }

    /// <summary>The simulator charges 0.1 ms for each request, so 0.1 % allows ten a second.</summary>
    [Theory]
    [InlineData("> Metadata 12 {}", 3_700, 4_100)]
    [InlineData("> ApiVersions 1 {}", 3_500, 4_100)]
    [InlineData("""> Fetch 12 {"replicaId":2}""", 0, 500)]
    public void Request_time_is_limited_except_for_brokers(string request, int leastMs, int mostMs)
    {
        Set(Guest, "request_percentage", 0.1);
        var began = Bench.World.Now;
        for (var i = 0; i < 50; i++)
        {
            _node.Ask<IResponse>(request);
        }

        Assert.InRange(Bench.World.Now.MsSince(began), leastMs, mostMs);
    }

    [Theory]
    [InlineData(7, ErrorCode.ThrottlingQuotaExceeded, 4_000)]
    [InlineData(5, ErrorCode.None, 9_000)]
    public void Mutations_over_the_quota_are_refused_except_for_old_clients(
        int version, ErrorCode second, int throttleMs)
    {
        Set(Guest, "controller_mutation_rate", 1);

        var response = _node.Ask<CreateTopicsResponse>($$"""
            > CreateTopics {{version}} {"topics":[{"name":"a","numPartitions":5,"replicationFactor":1},
            {"name":"b","numPartitions":5,"replicationFactor":1}]}
            """);

        Assert.Equal([ErrorCode.None, second], response.Topics.Select(static topic => topic.ErrorCode));
        Assert.Equal(throttleMs, response.ThrottleTimeMs);
    }

    [Fact]
    public void Connections_over_an_address_quota_wait_for_up_to_a_second_or_are_closed()
    {
        Set("""{"entityType":"ip","entityName":null}""", "connection_creation_rate", 5);
        var clients = _node.Connect(20, NodeBench.BrokerPort);
        clients.ForEach(static one => one.Send(new ApiVersionsRequest(), 0, 0));
        Bench.RunForMs(50);

        Assert.InRange(clients.Count, 10, 11);
        Assert.Equal(5, clients.Sum(static one => one.Answers.Count));
        Bench.RunForMs(1_000);
        Assert.All(clients, static one => Assert.Single(one.Answers));
    }

    [Theory]
    [InlineData("max.connections.per.ip=3", 3, 0)]
    [InlineData("max.connections=3", 3, 5)]
    [InlineData("listener.name.guest.max.connections=2", 2, 5)]
    [InlineData("max.connection.creation.rate=0", 1, 5)]
    public void Connections_over_a_limit_are_closed(string setting, int ofGuests, int ofBrokers)
    {
        var node = new SecuredNode(setting);

        Assert.Equal(ofGuests, node.Connect(5, SecuredNode.GuestPort).Count);
        Assert.Equal(ofBrokers, node.Connect(5, NodeBench.BrokerPort).Count);
    }

    [Fact]
    public void A_closed_connection_no_longer_counts()
    {
        var node = new SecuredNode("max.connections.per.ip=1");
        node.Connect(3, SecuredNode.GuestPort);
        node.Bench.RunForMs(Limits.LoginMaxMs);

        Assert.Single(node.Connect(3, SecuredNode.GuestPort));
    }

    [Theory]
    [InlineData("shares-2", false)]
    [InlineData("reader-2", true)]
    public void A_broker_asks_for_the_lag_of_a_share_group_without_a_quota(string clientId, bool isThrottled)
    {
        Set(AnyUser, "request_percentage", 0.1);
        var client = _node.Client(ProbeDoor.Broker);
        client.ClientId = clientId;

        var responses = Enumerable.Range(0, 20).Select(
            _ => Bench.Ask<ListOffsetsResponse>(client, new ListOffsetsRequest { ReplicaId = -1 }, 5));

        Assert.Equal(isThrottled, responses.Any(static it => it.ThrottleTimeMs > 0));
    }

    [Theory]
    [InlineData("testbed-registry-2", false)]
    [InlineData("reader-2", true)]
    public void A_registry_looks_for_another_registry_without_a_quota(string clientId, bool isThrottled)
    {
        Set(AnyUser, "request_percentage", 0.1);
        var client = _node.Client(ProbeDoor.Broker);
        client.ClientId = clientId;

        var responses = Enumerable.Range(0, 20).Select(
            _ => Bench.Ask<ListGroupsResponse>(client, new ListGroupsRequest(), 4));

        Assert.Equal(isThrottled, responses.Any(static it => it.ThrottleTimeMs > 0));
    }

    private (List<(long Offset, long End, int Bytes)> Results, long Ms) WriteAndRead()
    {
        var (results, began) = (new List<(long, long, int)>(), Bench.World.Now);
        for (var i = 0; i < 30; i++)
        {
            var client = _node.Client(ProbeDoor.Broker);
            var written = Bench.Ask<ProduceResponse>(client, Bench.Produce("t", new string('v', 50 * i)), 9)
                .Responses[0].PartitionResponses[0];
            var read = Bench.Ask<FetchResponse>(client, NodeBench.Fetch("t", i, 0), 12)
                .Responses[0].Partitions[0];
            results.Add((written.BaseOffset, read.HighWatermark, read.Records.SizeBytes));
        }
        return (results, Bench.World.Now.MsSince(began));
    }

    private int Produce(ProbeDoor door, int bytes) =>
        _node.Ask(door, Bench.Produce("t", new string('v', bytes)), 9)!.ThrottleTimeMs;

    private void Set(string entity, string key, double value)
    {
        var request = $$"""
            > AlterClientQuotas 1 {"entries":[{"entity":[{{entity}}],
            "ops":[{"key":"{{key}}","value":{{value}}}]}]}
            """;
        var response = _node.Ask<AlterClientQuotasResponse>(request, ProbeDoor.Admin);
        Assert.Equal(ErrorCode.None, response.Entries[0].ErrorCode);
    }
}
