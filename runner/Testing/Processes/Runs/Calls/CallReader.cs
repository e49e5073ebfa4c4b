using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Testing.Processes.Runs;

/// <summary>
/// Finds the calls of a service in its requests and responses, and names their records. Thread-safe.
/// </summary>
/// <param name="progress">Learns of reads and commits.</param>
/// <param name="nameOf">Returns the name of a topic that a message gives by name or by id.</param>
internal sealed class CallReader(ReadProgress progress, Func<string?, Uuid, string?> nameOf)
{
    /// <summary>A commit is named by this many of its newest records in each partition.</summary>
    private const int CommittedItemsMax = 1_000;

    /// <summary>In ListOffsets, this asks for the end of a partition.</summary>
    private const long LatestTimestamp = -1;

    private readonly ConcurrentDictionary<(int Program, string Target), int> _counts = new();
    private readonly ConcurrentDictionary<string, OpenTransaction> _transactions = new();    // by their id
    private readonly ConcurrentDictionary<string, bool> _written = new();

    public IEnumerable<string> WrittenTopics => _written.Keys;

    public bool HasOpenTransaction => !_transactions.IsEmpty;

    /// <summary>Returns the next name of a target. Each program counts for itself.</summary>
    public CallName Count(TestedProcess process, string target) =>
        new(target, _counts.AddOrUpdate((process.Seat.Program, target), 1, static (_, count) => count + 1));

    /// <summary>Returns the next name among the items of a target that have these bytes in common.</summary>
    public CallName Count(TestedProcess process, string target, ReadOnlySpan<byte> common) =>
        Count(process, $"{target}.{Crc32C.Of(common):x8}");

    /// <summary>Returns the ids of a process's open transactions.</summary>
    public List<string> TransactionsOf(TestedProcess process) =>
        [.. _transactions.Where(it => it.Value.Process == process).Select(static it => it.Key)];

    public void ForgetTransactions(TestedProcess process) =>
        TransactionsOf(process).ForEach(id => _transactions.TryRemove(id, out _));

    /// <summary>Returns null for a request that does no work.</summary>
    public ObservedCall? OnRequest(TestedProcess process, IRequest request)
    {
        switch (request)
        {
            case FetchRequest fetch:
                PositionsOf(fetch).ForEach(it => progress.OnFetching(process, it.Partition, it.Offset));
                return null;
            case ListOffsetsRequest listed:
                EndsOf(listed).ForEach(partition => progress.Watchers.OnAsked(process, partition));
                return null;
            case OffsetFetchRequest asked:
                foreach (var (name, id) in RequestTopics.Of(asked))
                {
                    var group = asked.Groups is [var one, ..] ? one.GroupId : asked.GroupId;
                    progress.OnReader(group, nameOf(name, id) ?? $"{id}");
                }
                return null;
            case ProduceRequest produce:
                return OfProduce(process, produce);
            case OffsetCommitRequest commit:
                return OfOffsets(ServiceCallKind.Commit, process, OffsetsOf(commit));
            case TxnOffsetCommitRequest commit:
                Open(process, commit.TransactionalId);
                return OfOffsets(ServiceCallKind.SendOffsets, process, OffsetsOf(commit));
            case EndTxnRequest end:
                return OfEnd(process, end);
            case InitProducerIdRequest { TransactionalId: { } id }:
                _transactions.TryRemove(id, out _);
                return null;
            default:
                return null;
        }
    }

    /// <summary>
    /// Completes the request's call. Returns that call, or the call of a fetch that got records.
    /// </summary>
    public ObservedCall? OnResponse(
        TestedProcess process, ObservedCall? call, IRequest request, IResponse? response)
    {
        var error = ErrorCode.None;
        switch (request, response)
        {
            case (FetchRequest fetch, FetchResponse fetched) when !process.IsGone:
                return OfFetch(process, fetch, fetched);
            case (ProduceRequest produce, ProduceResponse stored):
                error = OnStored(call, stored);
                NoteWrites(produce.TransactionalId, call?.Items ?? []);
                break;
            case (OffsetCommitRequest commit, OffsetCommitResponse told):
                error = FirstOf(from topic in told.Topics from it in topic.Partitions select it.ErrorCode);
                Commit(process, error == ErrorCode.None ? OffsetsOf(commit) : []);
                break;
            case (TxnOffsetCommitRequest commit, TxnOffsetCommitResponse told):
                error = FirstOf(from topic in told.Topics from it in topic.Partitions select it.ErrorCode);
                if (error == ErrorCode.None)
                {
                    _transactions.GetValueOrDefault(commit.TransactionalId)?.Add(OffsetsOf(commit));
                }
                break;
            case (EndTxnRequest end, EndTxnResponse told):
                error = told.ErrorCode;
                if (error == ErrorCode.None && _transactions.TryRemove(end.TransactionalId, out var ended))
                {
                    Commit(process, end.Committed ? [.. ended.Offsets] : []);
                    NoteWrites(transactionalId: null, end.Committed ? ended.Writes : []);
                }
                break;
            default:
                break;
        }
        call?.Result = error == ErrorCode.None ? "" : $"failed with {error.KafkaName()}";
        return call;
    }

    private static ErrorCode FirstOf(IEnumerable<ErrorCode> errors) =>
        errors.FirstOrDefault(static it => it != ErrorCode.None);

    private static List<TopicPartition> EndsOf(ListOffsetsRequest request) =>
    [
        .. from topic in request.Topics
           from part in topic.Partitions
           where part.Timestamp == LatestTimestamp
           select new TopicPartition(topic.Name, part.PartitionIndex),
    ];

    /// <summary>A client drops the records of aborted transactions, so they are no reads.</summary>
    private static List<ConsumedRecord> RecordsOf(
        RecordData data, long from, List<(long ProducerId, long FirstOffset)> aborted)
    {
        var records = new List<ConsumedRecord>();
        var decoder = new BatchDecoder(new BufferPool(retainedBytesMax: 0, poison: false));
        var reader = new RecordBatchReader(data.Memory.Span);
        while (reader.TryRead(out var batch))
        {
            var (producerId, offset) = (batch.ProducerId, batch.BaseOffset);
            var index = aborted.FindIndex(it => it.ProducerId == producerId && it.FirstOffset <= offset);
            if (batch.Attributes.IsControl && index >= 0)
            {
                aborted.RemoveAt(index);
            }
            else if (!batch.Attributes.IsControl && index < 0)
            {
                decoder.Decode(batch.Bytes.ToArray(), new Offset(from), records, out _);
            }
        }
        decoder.Release();
        return records;
    }

    private static ErrorCode OnStored(ObservedCall? call, ProduceResponse response)
    {
        var parts = response.Responses.SelectMany(static it => it.PartitionResponses).ToList();
        var byPartition = call?.Items.GroupBy(static it => it.Partition).ToList() ?? [];
        foreach (var (items, part) in byPartition.Count == parts.Count ? byPartition.Zip(parts) : [])
        {
            foreach (var (index, item) in part.ErrorCode == ErrorCode.None ? items.Index() : [])
            {
                item.Offset = part.BaseOffset + index;
            }
        }
        return FirstOf(parts.Select(static it => it.ErrorCode));
    }

    private TopicPartition PartitionOf(string? name, Uuid id, int index) =>
        new(nameOf(name, id) ?? $"{id}", index);

    private List<(TopicPartition Partition, long Offset)> PositionsOf(FetchRequest request) =>
    [
        .. from topic in request.Topics
           from part in topic.Partitions
           select (PartitionOf(topic.Topic, topic.TopicId, part.Partition), part.FetchOffset),
    ];

    private ObservedCall? OfFetch(TestedProcess process, FetchRequest request, FetchResponse response)
    {
        var (positions, items) = (PositionsOf(request), new List<CallItem>());
        foreach (var topic in response.Responses)
        {
            foreach (var part in topic.Partitions)
            {
                var partition = PartitionOf(topic.Topic, topic.TopicId, part.PartitionIndex);
                var from = positions.Find(it => it.Partition == partition).Offset;
                var aborted = part.AbortedTransactions?.Select(static it => (it.ProducerId, it.FirstOffset));
                var records = RecordsOf(part.Records, from, [.. aborted ?? []]);
                items.AddRange(
                    records.Select(it => CallItem.At(partition, it.Offset.Value) with { Raw = it }));
                progress.OnDelivered(partition, records is [.., var last] ? last.Offset.Value + 1 : 0);
            }
        }
        return items is [] ? null : new(ServiceCallKind.Consume, process, items) { Result = "" };
    }

    private ObservedCall? OfProduce(TestedProcess process, ProduceRequest request)
    {
        Open(process, request.TransactionalId);
        List<CallItem> items =
        [
            .. from topic in request.TopicData
               from part in topic.PartitionData
               from record in RecordsOf(part.Records, long.MinValue, aborted: [])
               select Written(process, PartitionOf(topic.Name, topic.TopicId, part.Index), record),
        ];
        var hasResponse = request.Acks != 0;
        return items is []
            ? null
            : new(ServiceCallKind.Produce, process, items) { HasResponse = hasResponse };
    }

    private CallItem Written(TestedProcess process, TopicPartition partition, ConsumedRecord record)
    {
        _written[partition.Topic] = true;
        return new CallItem(Count(process, partition.Topic), partition.Topic)
        {
            Alias = record.Key is { } key ? Count(process, partition.Topic, key.Span) : null,
            Partition = partition,
            Raw = record,
        };
    }

    /// <summary>A commit that repeats the committed offsets is no call.</summary>
    private ObservedCall? OfOffsets(ServiceCallKind kind, TestedProcess process, List<GroupOffset> offsets)
    {
        var items = ItemsOf(offsets);
        var lasts = CallWords.Some(items.GroupBy(static it => it.Partition)
            .Select(static it => $"{it.Key} through offset {it.Last().Offset}"));
        var words =
            kind == ServiceCallKind.Commit ? $"committed {lasts}" : $"added {lasts} to its transaction";
        return items is [] ? null : new(kind, process, items) { Description = words };
    }

    private ObservedCall OfEnd(TestedProcess process, EndTxnRequest request)
    {
        var items = ItemsOf(_transactions.GetValueOrDefault(request.TransactionalId)?.Offsets ?? []);
        var (kind, verb) = request.Committed
            ? (ServiceCallKind.CommitTransaction, "committed")
            : (ServiceCallKind.AbortTransaction, "aborted");
        items = items is [] ? [new(Count(process, verb), "")] : items;
        return new(kind, process, items) { Description = $"{verb} its transaction" };
    }

    private List<CallItem> ItemsOf(IEnumerable<GroupOffset> offsets) =>
    [
        .. from it in offsets
           let first = Math.Max(progress.CommittedOf(it.Group, it.Partition), it.Offset - CommittedItemsMax)
           from index in Enumerable.Range(0, (int)Math.Max(it.Offset - first, 0))
           select CallItem.At(it.Partition, first + index),
    ];

    private List<GroupOffset> OffsetsOf(OffsetCommitRequest request) =>
    [
        .. from topic in request.Topics
           from part in topic.Partitions
           let partition = PartitionOf(topic.Name, topic.TopicId, part.PartitionIndex)
           select new GroupOffset(request.GroupId, partition, part.CommittedOffset),
    ];

    private List<GroupOffset> OffsetsOf(TxnOffsetCommitRequest request) =>
    [
        .. from topic in request.Topics
           from part in topic.Partitions
           let partition = PartitionOf(topic.Name, topic.TopicId, part.PartitionIndex)
           select new GroupOffset(request.GroupId, partition, part.CommittedOffset),
    ];

    private void Commit(TestedProcess process, List<GroupOffset> offsets)
    {
        var isNew = offsets.Exists(it => it.Offset > progress.CommittedOf(it.Group, it.Partition));
        offsets.ForEach(it => progress.OnCommitted(it.Group, it.Partition, it.Offset));
        process.CommitCount += isNew ? 1 : 0;
    }

    private void NoteWrites(string? transactionalId, IEnumerable<CallItem> items)
    {
        foreach (var item in items.Where(static it => it.Offset >= 0))
        {
            if (transactionalId is null)
            {
                progress.OnWritten(item.Partition, item.Offset);
            }
            else
            {
                _transactions.GetValueOrDefault(transactionalId)?.Writes.Enqueue(item);
            }
        }
    }

    private void Open(TestedProcess process, string? id)
    {
        if (id is not null)
        {
            _transactions.TryAdd(id, new(process));
        }
    }

    private readonly record struct GroupOffset(string Group, TopicPartition Partition, long Offset);

    private sealed class OpenTransaction(TestedProcess process)
    {
        public TestedProcess Process => process;

        public ConcurrentQueue<CallItem> Writes { get; } = new();

        public IEnumerable<GroupOffset> Offsets { get; private set; } = [];

        public void Add(List<GroupOffset> added) =>
            Offsets = [.. added.UnionBy(Offsets, static it => (it.Group, it.Partition))];
    }
}
