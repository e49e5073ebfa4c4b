using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim.Workloads;

/// <summary>
/// A partition as raw clients have fetched it. A response may speak of records that nobody has fetched yet,
/// so it leaves a claim, which is judged when the whole partition has been read back.
/// </summary>
internal sealed class RawLog(TopicPartition partition)
{
    public const string PromiseId = "raw-log";

    private readonly List<(Func<bool> Holds, string Words)> _claims = [];

    public TopicPartition Partition => partition;

    /// <summary>All batches that producers have made, by number.</summary>
    public List<RawBatch> Made { get; } = [];

    /// <summary>The fetched records, by offset.</summary>
    public SortedList<long, RawRecord> Records { get; } = [];

    /// <summary>The end of the highest batch that was acknowledged with acks=all.</summary>
    public long CommittedEnd { get; set; }

    /// <summary>Returns false if an earlier fetch had another record at this offset.</summary>
    public bool TryAdd(RawRecord record) =>
        Records.TryAdd(record.Offset, record) || Records[record.Offset] == record;

    /// <summary>Returns the first record of the batch, or null if the log lacks the batch.</summary>
    public RawRecord? Find(RawBatch batch) => Records.Values.FirstOrDefault(one => one.Batch == batch.Number);

    public IEnumerable<RawRecord> Below(long end) => Records.Values.TakeWhile(one => one.Offset < end);

    public void Claim(Func<bool> holds, string words) => _claims.Add((holds, words));

    /// <param name="remembersProducers">False if brokers may forget a producer during the run.</param>
    public IEnumerable<string> Problems(bool remembersProducers)
    {
        Dictionary<long, RawBatch> lastOfProducer = [];
        foreach (var records in Records.Values.GroupBy(static record => record.Batch))
        {
            var batch = Made[records.Key];
            var copiesMax = batch.Flaw != RawFlaw.None
                ? 0
                : Math.Min(batch.Chances, remembersProducers ? 1 : int.MaxValue);
            if (records.Count() % batch.Count != 0 || records.Count() > copiesMax * batch.Count)
            {
                yield return $"{batch} may be stored {copiesMax} times, and has {batch.Count} records, "
                    + $"but the log has {records.Count()} from offset {records.First().Offset} on";
            }
            var (producer, epoch) = (batch.Options.ProducerId, batch.Options.ProducerEpoch);
            if (remembersProducers && producer >= 0 && lastOfProducer.TryGetValue(producer, out var last)
                && batch.Previous != last
                && (batch.Previous is not null || epoch <= last.Options.ProducerEpoch))
            {
                yield return $"{batch} is stored after {last}";
            }
            lastOfProducer[producer] = batch;
        }
        foreach (var (_, words) in _claims.Where(static claim => !claim.Holds()))
        {
            yield return $"the log contradicts an earlier response: {words}";
        }
    }
}

/// <summary>A fetched record, with the number of its <see cref="RawBatch"/> and its leader epoch.</summary>
internal sealed record RawRecord(long Offset, int Batch, long TimestampMs, int Epoch);
