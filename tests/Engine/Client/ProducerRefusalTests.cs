using System;
using System.Linq;
using Testbed.Client;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Engine.Client;

/// <summary>
/// Tests a producer when one batch is rejected permanently and later batches in flight lose their broker.
/// </summary>
public sealed class ProducerRefusalTests
{
    private readonly ClientWorld _world = new(brokerCount: 2);
    private readonly Producer _producer;
    private readonly Sends _sends;
    private int _produced;

    public ProducerRefusalTests()
    {
        _world.Cluster.AddTopic("t").Partitions[0].Refused = "spoilt"u8.ToArray();
        var options = new ProducerOptions { BatchSizeBytes = 150, RequestTimeoutMs = 1_000 };
        _producer = new Producer(_world.NewClient(), options);
        _sends = new Sends(_producer);
        SendAll("first");
    }

    /// <summary>The refusal comes before the connection ends, or only from the next leader.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(1)]
    public void All_others_are_stored_once_and_in_order(int lostFrom)
    {
        _world.Cluster.Intercept = ask => ask.Request is ProduceRequest && ++_produced == lostFrom
            ? new Reply { Closes = true, DelayMs = 100 }
            : null;
        string[] others = [.. Enumerable.Range(0, 12).Select(static number => $"{number}".PadRight(50, '.'))];
        SendAll(["spoilt".PadRight(50, '.'), .. others]);

        Assert.Equal(ErrorCode.InvalidRecord, _sends.Results[1].Error);
        var results = _sends.Results.Values.Where((_, place) => place != 1);
        Assert.All(results, static result => Assert.True(result.IsStored));
        var log = _world.Cluster.Partition("t").Records();
        Assert.Equal(["first", .. others], log.Select(static record => record.Value));
    }

    /// <summary>
    /// A broker stalls and acts on its requests after the producer has left it, while the next connection
    /// refuses the first batch for something that may have passed by then.
    /// </summary>
    [Theory]
    [InlineData(ErrorCode.UnknownServerError)]
    [InlineData(ErrorCode.TopicAuthorizationFailed)]
    public void None_is_stored_twice_behind_one_that_an_old_copy_may_still_store(ErrorCode error)
    {
        for (var stallMs = 1_000; stallMs <= 1_600; stallMs += 20)
        {
            var world = new ClientWorld(brokerCount: 1);
            world.Cluster.AddTopic("t");
            var options = new ProducerOptions { BatchSizeBytes = 100, RequestTimeoutMs = 1_000 };
            var producer = new Producer(world.NewClient(), options);
            var sends = new Sends(producer);
            world.Do(() => sends.Send("first"));
            world.Pass(200);
            var produced = 0;
            world.Cluster.Intercept = ask => ask.Request is not ProduceRequest ? null : ++produced switch
            {
                1 => Reply.After(stallMs, () => world.Cluster.Answer(ask)),
                _ when BaseSequence(ask) == 1 => Reply.Refusal(ask, error),
                _ => null,
            };
            string[] others = ["second".PadRight(60, '.'), "third".PadRight(60, '.')];
            world.Do(() => Array.ForEach(others, value => sends.Send(value)));
            Assert.True(world.Await(() => producer.Flush(world.Shard.Now.PlusMs(100_000))));
            world.Pass(3_000);

            var log = world.Cluster.Partition("t").Records().ConvertAll(static record => record.Value);
            Assert.Equal(log.Distinct(), log);
            Assert.All(sends.Results, sent =>
            {
                var isInLog = log.Contains(sends.Sent[(int)sent.Key].Value);
                Assert.True(sent.Value.MayBeStored || sent.Value.IsStored == isInLog);
            });
        }
    }

    private static int BaseSequence(Ask ask)
    {
        var part = ask.As<ProduceRequest>().TopicData[0].PartitionData[0];
        return new RecordBatch(part.Records.Memory.Span).BaseSequence;
    }

    private void SendAll(params string[] values)
    {
        _world.Do(() =>
        {
            foreach (var value in values)
            {
                _sends.Send(value);
            }
        });
        Assert.True(_world.Await(() => _producer.Flush(_world.Shard.Now.PlusMs(100_000))));
    }
}
