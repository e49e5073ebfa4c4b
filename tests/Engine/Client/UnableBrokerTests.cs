using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Client;

/// <summary>One of three brokers answers and can do little: it is cut off from the controllers.</summary>
public sealed class UnableBrokerTests
{
    private readonly ClientWorld _world = new(brokerCount: 3);
    private readonly FakeTopic _topic;
    private readonly ClusterClient _client;
    private readonly NodeId _cutOff;    // the one that the client asks

    public UnableBrokerTests()
    {
        _topic = _world.Cluster.AddTopic("t");
        _client = _world.NewClient();
        _world.Run(() => _client.FindTopic("t", In(10_000)));
        _cutOff = _world.Cluster.Asked.Last(static ask => ask.Request is MetadataRequest).Broker;
    }

    [Fact]
    public void Another_one_gives_the_producer_its_id()
    {
        _topic.Partitions[0].Leader = new NodeId(_cutOff.Value % 3 + 1);
        _client.MarkStale("t");
        _world.Cluster.Intercept = ask => ask.Request is InitProducerIdRequest && ask.Broker == _cutOff
            ? Reply.After(10_000, static () => new InitProducerIdResponse
            {
                ErrorCode = ErrorCode.CoordinatorNotAvailable,
            })
            : null;

        var result = Send(new Producer(_client, new ProducerOptions()));
        Assert.True(result.IsStored);
        Assert.Equal(2, _world.Cluster.Asked.Count(static ask => ask.Request is InitProducerIdRequest));
    }

    [Fact]
    public void Another_one_names_the_coordinator_of_a_group()
    {
        foreach (var key in new[] { ApiKey.FindCoordinator, ApiKey.OffsetFetch })
        {
            var api = ApiCatalogue.Of(key);
            _world.Cluster.Versions[key] = (api.LowestVersion, api.HighestStableVersion);
        }
        _world.Cluster.Intercept = ask => ask.Request switch
        {
            FindCoordinatorRequest => Reply.With(new FindCoordinatorResponse
            {
                Coordinators = [ask.Broker == _cutOff ? Nobody : Next],
            }),
            OffsetFetchRequest => Reply.With(new OffsetFetchResponse
            {
                Groups = [new OffsetFetchResponseGroup { GroupId = "g" }],
            }),
            _ => null,
        };

        // It may know no other broker yet.
        var consumer = new GroupConsumer(
            _world.NewClient(), new GroupOptions { GroupId = "g" }, new ConsumerOptions());
        Assert.True(_world.Run(() => consumer.Committed([new TopicPartition("t", 0)], 5_000)).IsOk);
    }

    /// <summary>It has not heard yet that the topic is there, or is there again.</summary>
    [Fact]
    public void Records_keep_their_places_while_one_does_not_know_their_topic()
    {
        var producer = new Producer(_client, new ProducerOptions());
        Assert.Equal(ErrorCode.None, _world.Run(() => producer.Prepare("t", In(10_000))));
        var count = 0;
        _world.Cluster.Intercept = ask => ask.Request is MetadataRequest && count++ == 0
            ? Reply.With(Unknown((MetadataResponse)_world.Cluster.Answer(ask)))
            : null;
        _world.Await(() => _client.Refresh(In(10_000)));

        Assert.True(Send(producer).IsStored);
    }

    /// <summary>Both requests move to the next broker. Their two failures must not skip a broker.</summary>
    [Fact]
    public void Two_who_meet_the_same_dead_one_go_on_to_the_same_living_one()
    {
        _world.World.Crash(_cutOff, CrashKind.PowerCut);
        _topic.Partitions[0].Leader = new NodeId(_cutOff.Value % 3 + 1);
        _client.MarkStale("t");
        var since = _world.Shard.Now;
        _world.Do(() => _ = _client.SendToAny<InitProducerIdResponse>(
            new InitProducerIdRequest(), new RequestOptions(60_000), isRepeatable: true));

        var leader = _world.Run(() => _client.FindLeader(new TopicPartition("t", 0), In(60_000)));
        Assert.True(leader.IsFound);
        Assert.Equal(2, _world.Cluster.Asked.Select(static ask => ask.Broker).Distinct().Count());
        Assert.InRange(_world.Shard.Now.MsSince(since), 0, 40_000);
    }

    private FindCoordinatorResponseCoordinator Nobody => new()
    {
        Key = "g", NodeId = -1, Port = -1, ErrorCode = ErrorCode.CoordinatorNotAvailable,
    };

    private FindCoordinatorResponseCoordinator Next
    {
        get
        {
            var next = _cutOff.Value % 3 + 1;
            return new() { Key = "g", NodeId = next, Host = $"n{next}", Port = 9092 };
        }
    }

    private Instant In(long ms) => _world.Shard.Now.PlusMs(ms);

    private ProduceResult Send(Producer producer) =>
        _world.Await(() => producer.Send(new ProducerRecord("t", null, "v"u8.ToArray())));

    private static MetadataResponse Unknown(MetadataResponse response)
    {
        response.Topics[0] = new MetadataResponseTopic
        {
            Name = "t", ErrorCode = ErrorCode.UnknownTopicOrPartition,
        };
        return response;
    }
}
