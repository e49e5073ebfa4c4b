using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>The settings of a connector's producer, and of the topics that it creates (KIP-158).</summary>
internal sealed class ConnectorOutput
{
    private readonly List<TopicGroup> _groups = [];    // the default group is the last

    public ConnectorOutput(ConnectSettings connector, ConnectSettings worker)
    {
        Override(worker.Below("producer"));
        Override(connector.Below("producer.override"));
        connector.Below("producer.override").Refuse("*");
        connector.Ignore("producer.*");
        var creation = connector.Below("topic.creation");
        if (!worker.Flag("topic.creation.enable", true))
        {
            creation.Ignore("*");
        }
        else if (creation.Unread.Exists(static one => one != "enable"))
        {
            creation.Need("default.partitions");
            var usual = TopicGroup.Of(creation.Below("default"), new(static _ => true, -1, []));
            _groups.AddRange(
                creation.List("groups").Select(name => TopicGroup.Of(creation.Below(name), usual)));
            _groups.Add(usual with { Has = static _ => true });
        }
    }

    /// <summary>Connect's defaults, with the partitioner of the Java client.</summary>
    public ProducerConfig Producer { get; } = new()
    {
        Acks = Acks.All,
        EnableIdempotence = false,
        MaxInFlight = 1,
        MessageTimeoutMs = 0,
        MessageMaxBytes = 1 << 20,
        BatchSize = 16_384,
        Partitioner = Partitioner.Murmur2Random,
    };

    /// <summary>Returns null if the connector leaves the creation to the brokers.</summary>
    public TopicSpecification? SpecificationOf(string topic) =>
        _groups.Find(one => one.Has(topic)) is { } group
            ? new() { Name = topic, NumPartitions = group.Partitions, Configs = group.Configs }
            : null;

    private void Override(ConnectSettings given)
    {
        given.OneOf("acks", "all", "-1");
        Producer.EnableIdempotence = given.Flag("enable.idempotence", Producer.EnableIdempotence!.Value);
        Producer.MessageMaxBytes = given.Number("max.request.size", Producer.MessageMaxBytes!.Value, 1_000);
        string[] alike =
            ["compression.type", "linger.ms", "batch.size", "max.in.flight.requests.per.connection"];
        foreach (var name in alike.Where(one => given.Text(one) is not null))
        {
            Producer.Set(name.Replace(".requests.per.connection", ""), given.Text(name));
        }
        given.Accept("security.protocol|sasl.*|ssl.*|client.id|buffer.memory");
    }

    private sealed record TopicGroup(
        Predicate<string> Has, int Partitions, Dictionary<string, string> Configs)
    {
        /// <summary>The size of the cluster varies, so the brokers choose the replication factor.</summary>
        public static TopicGroup Of(ConnectSettings given, TopicGroup usual)
        {
            var (included, excluded) = (Topics("include"), Topics("exclude"));
            var partitions = given.Number("partitions", usual.Partitions, least: -1);
            given.Accept("replication.factor");
            Dictionary<string, string> configs = new(usual.Configs);
            given.Unread.ForEach(name => configs[name] = given.Need(name));
            return new(topic => included.IsMatch(topic) && !excluded.IsMatch(topic), partitions, configs);

            Regex Topics(string name) => given.Pattern(name, string.Join('|', given.List(name)));
        }
    }
}
