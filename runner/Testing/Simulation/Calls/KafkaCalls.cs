using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using EnginePartition = Testbed.Foundation.TopicPartition;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>Reports writes and commits of Kafka clients to <see cref="ServiceCalls"/>.</summary>
internal static class KafkaCalls
{
    public static ServiceCall BeginProduce<TKey, TValue>(
        this ProcessHost host,
        string topic,
        Message<TKey, TValue> message,
        (byte[]? Key, byte[]? Value, Headers Headers) serialized,
        long timeoutMs)
    {
        var (key, value, headers) = serialized;
        if (host.Calls.IsOfTest)
        {
            host.Work.OnInput(topic);
        }
        var raw = new Message<byte[], byte[]> { Key = key!, Value = value!, Headers = headers };
        var words = $"sent {KafkaWords.Message(host.Parts, topic, message, raw)} to {topic}";
        return host.Calls.Begin(new ServiceCall(host, ServiceCallKind.Produce, topic, words)
        {
            Variant = value is null ? 1 : 0, TimeoutMs = timeoutMs, Body = value,
        });
    }

    /// <summary>Call before the service gets the delivery report.</summary>
    public static void EndProduce(this ServiceCall call, in ProduceResult result, Error error)
    {
        if (error.IsError || result.Offset.Value < 0 || call.Entry is not { } entry)
        {
            call.End(KafkaWords.Result(error));
            return;
        }
        entry.Written = ToldRecord.PlaceOf(result.Partition, result.Offset.Value);
        call.End($"stored at {entry.Written}");
    }

    /// <summary>Observes StoreOffset, Commit or SendOffsetsToTransaction.</summary>
    public static void RunWithOffsets(
        this ProcessHost host,
        ServiceCallKind kind,
        SortedDictionary<EnginePartition, OffsetAndMetadata> offsets,
        Action effect)
    {
        var words = kind switch
        {
            ServiceCallKind.StoreOffset => $"marked {Done(offsets)} as done with StoreOffset",
            ServiceCallKind.SendOffsets => $"added {Done(offsets)} to its transaction",
            _ => $"committed {Done(offsets)}",
        };
        var (partition, next) = offsets.FirstOrDefault();
        var place = offsets.Count == 1 ? ToldRecord.PlaceOf(partition, next.Offset.Value - 1) : null;

        // No later commit repairs a failure of the last one, so the search must tell it from the others.
        var isLast = kind == ServiceCallKind.Commit && host.Journal is { UnstoredCount: 0 } journal
            && journal.Inputs.LastOrDefault() == place;
        var call = new ServiceCall(host, kind, partition.Topic ?? "", words)
        {
            Place = place, Variant = isLast ? 1 : 0,
        };
        host.Calls.Run(call, effect);
        if (kind == ServiceCallKind.SendOffsets)
        {
            host.Work.OnTransaction(offsets);
        }
    }

    public static void RunTransactionEnd(this ProcessHost host, bool isCommit, Action effect) =>
        host.Calls.Run(
            isCommit ? ServiceCallKind.CommitTransaction : ServiceCallKind.AbortTransaction,
            "",
            $"{(isCommit ? "committed" : "aborted")} its transaction",
            effect);

    public static void OnAutoCommit(
        this ProcessHost host, SortedDictionary<EnginePartition, OffsetAndMetadata> offsets, Error error)
    {
        var entry = host.Journal.Add(host, EntryKind.Call, $"auto-committed {Done(offsets)}");
        entry?.Result = KafkaWords.Result(error);
        entry?.MarksOffsets = true;
    }

    /// <summary>Names the last record that is done, which is one below the committed offset.</summary>
    private static string Done(SortedDictionary<EnginePartition, OffsetAndMetadata> offsets) =>
        CallWords.List(offsets.Select(static one => one.Value.Offset.Value > 0
            ? $"{one.Key} through offset {one.Value.Offset.Value - 1}"
            : $"nothing of {one.Key}").DefaultIfEmpty("nothing"));
}
