using System;
using System.Collections.Generic;
using System.Reflection;
using System.Threading;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Habits;

/// <summary>
/// Uses of Confluent.Kafka that work only if its builders and extension methods are replaced.
/// </summary>
public static class KafkaUses
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private static readonly TopicPartition First = new("t", 0);

    public static string OverriddenBuild()
    {
        ProducerBuilder<Null, string> builder = new Shouting();
        using var producer = builder.Build();
        producer.ProduceAsync(First, new() { Value = "quiet" }).Wait();
        return ReadFirst();
    }

    public static string SharedTransaction()
    {
        using var owner = new ProducerBuilder<int, int>(new ProducerConfig { TransactionalId = "x" }).Build();
        owner.InitTransactions(Limit);
        foreach (var value in new[] { "aborted", "committed" })
        {
            owner.BeginTransaction();
            using (var dependent = new DependentProducerBuilder<Null, string>(
                ClientProxy.Of(owner).Handle).Build())
            {
                dependent.ProduceAsync(First, new() { Value = value }).Wait();
            }
            (value == "aborted" ? owner.AbortTransaction : (Action)owner.CommitTransaction)();
        }
        return ReadFirst();
    }

    public static string AdminExtensions()
    {
        using var owner = new AdminClientBuilder([]).Build();
        using var admin = new DependentAdminClientBuilder(owner.Handle).Build();
        admin.CreateTopicsAsync([new() { Name = "t", NumPartitions = 2 }]).Wait();
        var end =
            admin.ListOffsetsAsync([new() { TopicPartition = First, OffsetSpec = OffsetSpec.Latest() }]);
        return string.Join(
            ' ',
            end.Result.ResultInfos[0].TopicPartitionOffsetError.Offset,
            admin.DescribeTopicsAsync(TopicCollection.OfTopicNames(["t"]))
                .Result.TopicDescriptions[0].Partitions.Count,
            admin.ElectLeadersAsync(ElectionType.Preferred).Result.TopicPartitions.Count,
            admin.DescribeClusterAsync().Result.ClusterId == ClientProxy.Of(admin).ClusterId(Limit),
            admin.Handle.IsInvalid);
    }

    public static string Tokens()
    {
        var config = new ProducerConfig
        {
            SecurityProtocol = SecurityProtocol.SaslSsl, SaslMechanism = SaslMechanism.OAuthBearer,
        };
        var seen = ErrorCode.NoError;
        using var producer =
            new ProducerBuilder<int, int>(config).SetErrorHandler((_, error) => seen = error).Build();
        producer.OAuthBearerSetToken(
            "token", DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds(), "me");
        producer.OAuthBearerSetTokenFailure("expired");
        producer.Poll(Limit);
        return $"{seen}";
    }

    /// <summary>Tokens last 25 s. The provider fails from the second to the third refresh.</summary>
    public static string RefreshedTokens()
    {
        var config = new ProducerConfig
        {
            SecurityProtocol = SecurityProtocol.SaslSsl, SaslMechanism = SaslMechanism.OAuthBearer,
        };
        var (start, seen) = (DateTimeOffset.UtcNow, new List<string>());
        using var producer = new ProducerBuilder<int, int>(config)
            .SetOAuthBearerTokenRefreshHandler((client, _) =>
            {
                Note("refresh");
                if (seen.Count is 1 or > 4)
                {
                    var end = DateTimeOffset.UtcNow.AddSeconds(25);
                    client.OAuthBearerSetToken("token", end.ToUnixTimeMilliseconds(), "me");
                }
                else
                {
                    client.OAuthBearerSetTokenFailure("down");
                }
            })
            .Build();
        for (var index = 0; index < 2; index++)
        {
            Thread.Sleep(TimeSpan.FromSeconds(index == 0 ? 22 : 4));
            producer.Produce("t", new(), report => Note($"{report.Error.Code}"));
        }
        producer.Flush();
        return string.Join(", ", seen);

        void Note(string words) => seen.Add($"{words} {(DateTimeOffset.UtcNow - start).Seconds / 10 * 10}");
    }

    private static string ReadFirst()
    {
        using var consumer =
            new ConsumerBuilder<Ignore, string>(new ConsumerConfig { GroupId = "g" }).Build();
        consumer.Assign(new TopicPartitionOffset(First, 0));
        var value = consumer.Consume(Limit).Message.Value;
        return $"{value} {consumer.PositionTopicPartitionOffset(First).Offset}";
    }

    private sealed class Shouting() : ProducerBuilder<Null, string>([]), ISerializer<string>
    {
        public override IProducer<Null, string> Build()
        {
            SetValueSerializer(this);
            return base.Build();
        }

        public byte[] Serialize(string data, SerializationContext context) =>
            Serializers.Utf8.Serialize(data.ToUpperInvariant(), context);
    }
}

/// <summary>Forwards by reflection, which no rewriter sees.</summary>
public class ClientProxy : DispatchProxy
{
    private IClient? _inner;

    public static IClient Of(IClient inner)
    {
        var wrapper = Create<IClient, ClientProxy>();
        ((ClientProxy)wrapper)._inner = inner;
        return wrapper;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        targetMethod!.Invoke(_inner, args);
}
