using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using EnginePartition = Testbed.Foundation.TopicPartition;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>Reports the reads and rebalances of one consumer, and starts a rebalance for a fault.</summary>
/// <param name="link">The consumer's connections.</param>
/// <param name="group">The consumer's group settings.</param>
/// <param name="rejoin">Makes the consumer rejoin its group. Returns the subscribed topics.</param>
internal sealed class ConsumerCalls(ClientLink link, GroupOptions group, Func<IReadOnlyList<string>> rejoin)
    : IPollingConsumer
{
    private string? _lastTopic;    // of the record that the last Consume returned
    private bool _hasPolled;

    public GroupOptions Group => group;

    /// <summary>True once the group has given the consumer an assignment.</summary>
    public bool HasJoined { get; private set; }

    /// <summary>The offset of the last record that Consume has returned.</summary>
    public Dictionary<EnginePartition, long> LastRead { get; } = [];

    public bool IsClosed => link.Cluster.IsClosed;

    private ProcessHost Host => link.Host;

    /// <summary>Call on the fiber at the start of each Consume.</summary>
    /// <exception cref="ConsumeException">A fault has failed the call.</exception>
    public void OnConsume()
    {
        if (!_hasPolled)
        {
            _hasPolled = true;
            Host.Calls.Consumers.RemoveAll(static other => other.IsClosed);
            Host.Calls.Consumers.Add(this);
            Host.Calls.PollerCount++;
            Host.Work.OnFirstPoll(Host);
        }
        if (_lastTopic is { } topic)
        {
            _lastTopic = null;
            var call = Host.Calls.Begin(ServiceCallKind.NextConsume, topic, "called Consume again");
            if (call.Failure is not null)
            {
                // librdkafka reports this when a broker's metadata lacks the topic for a moment.
                throw Errors.OfConsume(
                    Errors.Of(ErrorCode.UnknownTopicOrPart, $"Subscribed topic not available: {topic}"),
                    new TopicPartitionOffset(topic, 0, Confluent.Kafka.Offset.Unset));
            }
        }
    }

    /// <summary>Call on the fiber for each record that Consume is about to return.</summary>
    public Message<TKey, TValue> Read<TKey, TValue>(
        ConsumeResult<byte[], byte[]> raw, Func<Message<TKey, TValue>> deserialize)
    {
        try
        {
            var message = deserialize();
            OnRecord(raw, message);
            return message;
        }
        catch (ConsumeException)
        {
            OnRecord<TKey, TValue>(raw, null);
            throw;
        }
    }

    public void OnAssigned(IReadOnlyList<EnginePartition> partitions)
    {
        Host.Journal.OnAssigned(Host, group, partitions, isFirst: !HasJoined);
        HasJoined = true;
    }

    public void OnRevoked(IReadOnlyList<EnginePartition> partitions, bool isLost) =>
        Host.Journal.OnRevoked(Host, partitions, isLost);

    /// <summary>
    /// Adds a member to the group for a while. It takes its share of the partitions and commits nothing. The
    /// service's consumer rejoins at once, as if its heartbeat had just reported the new member.
    /// </summary>
    public async EngineTask Rebalance(long forMs)
    {
        if (IsClosed || rejoin().ToList() is not [_, ..] topics)
        {
            return;
        }
        var cluster = new ClusterClient(link.Shard, link.Cluster.Options);
        var options = group with { InstanceId = null, OffsetReset = OffsetReset.Latest };
        var visitor = new GroupConsumer(cluster, options, new ConsumerOptions());
        visitor.Subscribe(topics);
        for (var end = link.Shard.Now.PlusMs(forMs); link.Shard.Now < end;)
        {
            await visitor.Poll(end.MsSince(link.Shard.Now) + 1);
        }
        await visitor.Close();
        cluster.Close();
    }

    private void OnRecord<TKey, TValue>(ConsumeResult<byte[], byte[]> raw, Message<TKey, TValue>? typed)
    {
        if (Host.Calls is not { IsLive: true, IsOfTest: false })
        {
            return;
        }
        var record = new ToldRecord(
            ToldRecord.PlaceOf(new EnginePartition(raw.Topic, raw.Partition), raw.Offset),
            KafkaWords.Message(Host.Parts, raw.Topic, typed, raw.Message));
        var isAgain = Host.Journal.CountRead(group.GroupId, record);
        _lastTopic = raw.Topic;
        LastRead[new EnginePartition(raw.Topic, raw.Partition)] = raw.Offset;
        Host.Calls.Reads.Add(record);
        var words = $"read {record.Content} at {record.Place}{(isAgain ? " again" : "")}";
        var call = new ServiceCall(Host, ServiceCallKind.Consume, raw.Topic, words)
        {
            Variant = typed is null ? 1 : raw.Message.Value is null ? 2 : 0,
        };
        Host.Calls.Begin(call).End(typed is null ? "could not be deserialized" : "");
    }
}
