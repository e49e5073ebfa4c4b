using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;
using EngineError = Testbed.Wire.ErrorCode;
using EnginePartition = Testbed.Foundation.TopicPartition;
using ErrorCode = Confluent.Kafka.ErrorCode;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// Chooses the partitions of records. A record waits, in order, until the partitions of its topic are known.
/// </summary>
internal sealed class RecordRouter(ProducerSession session, Func<string, PartitionerDelegate?> partitionerOf)
{
    private const int ScanMs = 1_000;    // librdkafka looks for missing topics this often

    private readonly SortedDictionary<string, Queue<OutgoingRecord>> _waiting = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ErrorCode> _missing = [];    // the topics that a lookup gave up on
    private readonly Dictionary<string, (int Partition, Foundation.Instant Until)> _sticky = [];

    public bool IsEmpty => _waiting.Values.All(static records => records.Count == 0);

    private ClientLink Link => session.Link;

    private RdKafkaProducerSettings Settings => session.Settings;

    /// <summary>
    /// Call on a fiber. Returns the error if the topic or partition is known to be missing.
    /// </summary>
    public Error? Route(OutgoingRecord outgoing)
    {
        var topic = outgoing.Record.Topic;
        if (_missing.TryGetValue(topic, out var code) && !Link.Host.Cluster.HasTopic(topic))
        {
            return Errors.Of(
                code == ErrorCode.TopicAuthorizationFailed ? code : ErrorCode.Local_UnknownTopic);
        }
        if (_waiting.TryGetValue(topic, out var records))
        {
            records.Enqueue(outgoing);
            return null;
        }
        var known = Link.Cluster.Metadata.TopicOf(topic);
        if (known.Error == EngineError.InvalidTopicException)
        {
            return Errors.Of(ErrorCode.Local_UnknownTopic);
        }
        if (known is { IsFound: true, Topic.PartitionCount: > 0 and var count })
        {
            return Send(outgoing, count);
        }
        _waiting.Add(topic, new Queue<OutgoingRecord>([outgoing]));
        _ = FindTopic(topic);
        return null;
    }

    /// <summary>Fails the waiting records, because their transaction is aborted.</summary>
    public void Purge()
    {
        foreach (var records in _waiting.Values)
        {
            while (records.TryDequeue(out var outgoing))
            {
                Fail(outgoing, Errors.Of(ErrorCode.Local_PurgeQueue));
            }
        }
    }

    private async EngineTask FindTopic(string topic)
    {
        var (records, began) = (_waiting[topic], Link.Shard.Now);
        while (records.TryPeek(out var oldest) && !Link.IsClosed)
        {
            var givesUp = Instant.Max(began.PlusMs(Link.Settings.TopicWaitMs), Link.Shard.Now.PlusMs(ScanMs));
            var found = await Link.Cluster.FindTopic(topic, Instant.Min(Expiry(oldest), givesUp));
            if (found.IsFound)
            {
                Link.Process.Spawn(() => SendWaiting(topic, found.Topic.PartitionCount));
                return;
            }
            var isMissing = !found.Error.IsRetriable()
                || (found.Error == EngineError.UnknownTopicOrPartition && Link.Shard.Now >= givesUp);
            if (isMissing)
            {
                _missing[topic] = (ErrorCode)found.Error;
            }
            while (records.TryPeek(out oldest) && (isMissing || Expiry(oldest) <= Link.Shard.Now))
            {
                Fail(records.Dequeue(), Errors.Of(isMissing ? _missing[topic] : ErrorCode.Local_MsgTimedOut));
            }
        }
        _waiting.Remove(topic);

        Instant Expiry(OutgoingRecord record) => record.QueuedAt.PlusMs(Settings.Sending.DeliveryTimeoutMs);
    }

    /// <summary>Runs on a fiber, because a partitioner is code of the service.</summary>
    private void SendWaiting(string topic, int count)
    {
        while (!Link.IsClosed && _waiting[topic].TryDequeue(out var outgoing))
        {
            if (Send(outgoing, count) is { } error)
            {
                Fail(outgoing, error);
            }
        }
        _waiting.Remove(topic);
    }

    private Error? Send(OutgoingRecord outgoing, int count)
    {
        var record = outgoing.Record;
        var key = record.Key?.ToArray();
        var isSticky = key is null && Settings.IsSticky;
        var partition = record.Partition ?? (isSticky
            ? StickyPartition(record.Topic, count)
            : partitionerOf(record.Topic)?.Invoke(record.Topic, count, key, key is null).Value
                ?? Settings.PartitionOf(key, count)
                ?? Link.Host.Random.Next(count));
        if (partition < 0 || partition >= count)
        {
            return Errors.Of(ErrorCode.Local_UnknownPartition);
        }
        session.SendTo(partition, outgoing);
        return null;
    }

    /// <summary>As in librdkafka, time ends the choice, and not the number of bytes.</summary>
    private int StickyPartition(string topic, int count)
    {
        var now = Link.Host.Process.Shard.Now;
        if (count > 1 && (!_sticky.TryGetValue(topic, out var last) || now >= last.Until))
        {
            _sticky[topic] = (Link.Host.Random.Next(count), now.PlusMs(Settings.StickyMs));
        }
        return _sticky.GetValueOrDefault(topic).Partition % Math.Max(count, 1);
    }

    private void Fail(OutgoingRecord outgoing, Error error)
    {
        var partition = new EnginePartition(outgoing.Record.Topic, outgoing.Record.Partition ?? -1);
        session.Transactions.HasUnroutedFailure = true;
        session.Report(outgoing, new ProduceResult(ProduceStatus.Refused, partition), error);
    }
}
