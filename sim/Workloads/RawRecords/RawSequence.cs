using System;
using System.Collections.Generic;
using Testbed.Compression;
using Testbed.Wire.Records;

namespace Testbed.Sim.Workloads;

/// <summary>Chooses the batches that one raw producer sends to one partition.</summary>
internal sealed class RawSequence(RawTopic topic, RawLog log, long producer)
{
    private const int RememberedBatches = 5;
    private const int RetriedBatchesMax = 8;
    private const int RecordsMax = 4;

    private readonly List<RawBatch> _sequenced = [];
    private short _epoch;
    private int _epochStart;    // the index of the epoch's first batch
    private int _next;          // the index of the batch that a retry in order sends next

    public RawLog Log => log;

    public RawBatch Next()
    {
        var choice = topic.Random.Below(32);
        if (producer < 0 || choice < 8)
        {
            var flaw = choice < 2 ? (RawFlaw)topic.Random.Between(1, (int)RawFlaw.Control) : RawFlaw.None;
            return Make(RecordBatchOptions.Default, null, flaw);
        }
        if (choice < 14 && _sequenced.Count > 0)
        {
            return _sequenced[^(1 + topic.Random.Below(Math.Min(RetriedBatchesMax, _sequenced.Count)))];
        }
        if (choice == 14)
        {
            BumpEpoch();
        }
        _next += choice == 15 ? 1 : 0;    // a batch is lost on its way
        while (_next >= _sequenced.Count)
        {
            var previous = _sequenced.Count > _epochStart ? _sequenced[^1] : null;
            // A broker that does not know a producer accepts any sequence (KIP-360).
            var first = _epoch == 0 && topic.Random.Chance(1, 2) ? int.MaxValue - topic.Random.Below(20) : 0;
            var options = new RecordBatchOptions { ProducerId = producer, ProducerEpoch = _epoch };
            _sequenced.Add(Make(options with { BaseSequence = previous?.NextSequence ?? first }, previous));
        }
        return _sequenced[_next++];
    }

    /// <summary>
    /// Repeats the unacknowledged batches as the Java client does, or gives up as librdkafka.
    /// </summary>
    public void Recover()
    {
        _next = Math.Max(_epochStart, _sequenced.FindLastIndex(static batch => batch.IsCommitted) + 1);
        if (_sequenced.Count - _next > 2 * RememberedBatches)
        {
            BumpEpoch();
        }
    }

    public bool IsOfOldEpoch(RawBatch batch) => batch.Options.ProducerId >= 0
        && batch.Options.ProducerEpoch < _epoch;

    /// <summary>Whether a broker that has stored the batch must still recognize a retry.</summary>
    public bool IsRecent(RawBatch batch) =>
        _sequenced.LastIndexOf(batch) >= Math.Max(_epochStart, _sequenced.Count - RememberedBatches);

    private void BumpEpoch()
    {
        if (_epoch < short.MaxValue)
        {
            (_epoch, _epochStart, _next) = ((short)(_epoch + 1), _sequenced.Count, _sequenced.Count);
        }
    }

    private RawBatch Make(RecordBatchOptions options, RawBatch? previous, RawFlaw flaw = RawFlaw.None)
    {
        var random = topic.Random;
        var codec =
            (CompressionCodec)(random.Chance(1, 6) ? random.Below((int)CompressionCodec.Zstd + 1) : 0);
        log.Made.Add(
            new RawBatch(log.Made.Count, options with { Codec = codec }, 1 + random.Below(RecordsMax))
        {
            Previous = previous,
            Flaw = flaw,
        });
        return log.Made[^1].Fill(topic.Shard, random);
    }
}
