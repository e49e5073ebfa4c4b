using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire.Messages;
using EngineError = Testbed.Wire.ErrorCode;
using EngineIsolation = Testbed.Client.IsolationLevel;
using EngineOffset = Testbed.Foundation.Offset;
using EnginePartition = Testbed.Foundation.TopicPartition;
using Offset = Confluent.Kafka.Offset;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>Fetches the assigned partitions in the background, and queues the results for Consume.</summary>
internal sealed class FetchQueue
{
    /// <summary>The special offset TailBase - n means n records before the end.</summary>
    public const long TailBase = -2_000;

    private readonly ClientLink _link;
    private readonly RdKafkaConsumerSettings _settings;
    private readonly PartitionConsumer _reader;
    private readonly WaitList _room;
    private readonly Dictionary<EnginePartition, HeldPartition> _fetched = [];
    private Queue<FetchedItem> _items = new();

    public FetchQueue(ClientLink link, RdKafkaConsumerSettings settings)
    {
        (_link, _settings, _room) = (link, settings, new WaitList(link.Shard));
        _reader = new PartitionConsumer(link.Cluster, settings.Reading with { OnFetched = OnFetched });
        link.Closed += _reader.Close;
        _ = Fill();
    }

    public bool IsEmpty => _items.Count == 0;

    public FetchedItem Take()
    {
        _room.WakeAll();
        return _items.Dequeue();
    }

    /// <summary>The offset of the next record for Consume; None while it is being looked up.</summary>
    public EngineOffset NextOffset(HeldPartition held) =>
        _items.FirstOrDefault(item => item.Held == held && item.Error is null) is { } first
            ? first.Record?.Offset ?? new EngineOffset(first.Next.Offset.Value - 1)
            : _reader.Position(held.Id);

    public void Add(HeldPartition held)
    {
        _fetched[held.Id] = held;
        _reader.AssignWithoutPosition(held.Id);
        _reader.Pause(held.Id, held.IsPaused);
    }

    public void Remove(HeldPartition held)
    {
        Drop(held);
        _reader.Unassign(held.Id);
    }

    public void ApplyPause(HeldPartition held)
    {
        if (held.IsPaused)
        {
            Rewind(held);
        }
        _reader.Pause(held.Id, held.IsPaused);
    }

    /// <summary>Drops the queued records of a partition, so that they are fetched again.</summary>
    public void Rewind(HeldPartition held)
    {
        if (NextOffset(held) is { Value: >= 0 } next)
        {
            Seek(held, next.Value, held.Position?.Offset == next ? held.Position?.Epoch : null);
        }
    }

    /// <summary>Moves to an offset. Offset.Unset applies auto.offset.reset.</summary>
    public void Seek(HeldPartition held, Offset to, LeaderEpoch? epoch = null)
    {
        Drop(held);
        Move(held, to, epoch);
    }

    public void Fail(HeldPartition held, Error error) => Put(new(held, PositionOf(held), Error: error));

    private void Move(HeldPartition held, Offset to, LeaderEpoch? epoch = null)
    {
        var reset = _settings.Group.OffsetReset;
        held.IsStarted = to != Offset.Unset || reset != OffsetReset.None;
        if (!held.IsStarted)
        {
            Fail(held, Errors.Of(
                ErrorCode.Local_AutoOffsetReset,
                "There is no valid offset, and auto.offset.reset is error."));
        }
        var start = to.Value < 0 ? EngineOffset.None : new EngineOffset(to.Value);
        _reader.Seek(held.Id, start, epoch ?? LeaderEpoch.None, _reader.TopicNow(held.Id));
        if (held.IsStarted && to.Value < 0)
        {
            _ = LookUp(held, to == Offset.Unset && reset == OffsetReset.Earliest ? Offset.Beginning : to);
        }
    }

    private async EngineTask LookUp(HeldPartition held, Offset to)
    {
        var version = held.Version;
        var timestamp = to == Offset.Beginning ? OffsetFinder.Earliest : OffsetFinder.Latest;
        do
        {
            var found = await new OffsetFinder(_link.Cluster)
                .Find(held.Id, timestamp, _settings.Reading.Isolation, _link.RequestDeadline);
            if (found.Error == EngineError.None && held.Version == version && !_link.IsClosed)
            {
                Move(held, Math.Max(found.Offset.Value - Math.Max(TailBase - to.Value, 0), 0));
                return;
            }
        }
        while (await _link.Pause(_link.Cluster.Options.RetryBackoffMaxMs) && held.Version == version);
    }

    private void Drop(HeldPartition held)
    {
        (held.Version, held.EndReportedAt) = (held.Version + 1, null);
        _items = new(
            _items.Where(item => item.Held != held || item.Error?.Code == ErrorCode.Local_AutoOffsetReset));
        _room.WakeAll();
    }

    private OffsetAndMetadata PositionOf(HeldPartition held) =>
        new(_reader.Position(held.Id), _reader.LastEpochOf(held.Id), "");

    private void Put(FetchedItem item)
    {
        _items.Enqueue(item);
        _link.Process.Wake();
    }

    private async EngineTask Fill()
    {
        while (!_link.IsClosed)
        {
            if (_items.Count >= _settings.QueueLengthMax)
            {
                await _room.Wait(Instant.Never);
            }
            else if (_reader.TryTake(out var poll))
            {
                OnPolled(_fetched[poll.Partition!.Value], poll);
            }
            else
            {
                await _reader.WaitForFetch(Instant.Never);
            }
        }
    }

    private void OnPolled(HeldPartition held, in ConsumerPoll poll)
    {
        if (poll.Error == EngineError.None)
        {
            Put(poll.Records is [var record]
                ? new(held, PositionOf(held) with { Offset = record.Offset + 1 }, record)
                : new(held, PositionOf(held)));
        }
        else if (poll.Error == EngineError.OffsetOutOfRange)
        {
            Move(held, Offset.Unset);
        }
        else
        {
            Fail(held, poll.Error.ToConfluent());
            _ = FetchAgain(held);
        }
    }

    private async EngineTask FetchAgain(HeldPartition held)
    {
        var (version, at) = (held.Version, PositionOf(held));
        if (await _link.Pause(_settings.ErrorBackoffMs) && held.Version == version)
        {
            Move(held, at.Offset.Value, at.Epoch);
        }
    }

    /// <summary>
    /// Notes the watermarks. A fetch that starts at the end of a partition reports that end.
    /// </summary>
    private void OnFetched(RequestedPartition part, FetchResponsePartitionData? data)
    {
        var held = _fetched[part.Partition.Id];
        if (data is not null)
        {
            var isCommitted = _settings.Reading.Isolation == EngineIsolation.ReadCommitted;
            held.Watermarks = new WatermarkOffsets(data.LogStartOffset, data.HighWatermark);
            held.End = new EngineOffset(isCommitted ? data.LastStableOffset : data.HighWatermark);
        }
        if (_settings.ReportsEnd && part.IsCurrent && !_link.IsClosed
            && part.Partition.Position == held.End && held.EndReportedAt != held.End)
        {
            held.EndReportedAt = held.End;
            Fail(held, Errors.Of(ErrorCode.Local_PartitionEOF));
        }
    }
}
