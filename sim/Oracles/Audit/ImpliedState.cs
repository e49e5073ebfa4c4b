using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>
/// The producers and transactions that a sequence of batches implies, by the rules of KIP-98.
/// </summary>
internal sealed class ImpliedState
{
    private readonly HashSet<DiskBatch> _abortedData = [];
    private readonly List<DiskBatch> _data = [];

    public ImpliedState(IEnumerable<DiskBatch> batches)
    {
        foreach (var batch in batches)
        {
            if (!batch.Header.IsControl)
            {
                _data.Add(batch);
            }
            if (batch.Header.Producer is >= 0 and var id)
            {
                Add(Producers.GetValueOrDefault(id) ?? (Producers[id] = new ImpliedProducer()), batch);
            }
        }
    }

    public SortedList<long, ImpliedProducer> Producers { get; } = [];

    /// <summary>The aborted transactions that have data, by the offset of their marker.</summary>
    public Dictionary<Offset, AbortedTransaction> Aborted { get; } = [];

    public Offset? FirstOpen => Producers.Values.Min(static producer => producer.OpenFrom);

    /// <summary>The records that are not aborted, in order.</summary>
    public IEnumerable<DiskRecord> Records =>
        _data.Where(batch => !IsAborted(batch)).SelectMany(static batch => batch.Records);

    public bool IsAborted(DiskBatch batch) => _abortedData.Contains(batch);

    /// <summary>Returns the newest record of each key below an offset, without aborted records.</summary>
    public Dictionary<ulong, DiskRecord> NewestBelow(Offset end)
    {
        var newest = new Dictionary<ulong, DiskRecord>();
        foreach (var record in Records.TakeWhile(record => record.Offset < end))
        {
            if (record.Key is { } key)
            {
                newest[key] = record;
            }
        }
        return newest;
    }

    private void Add(ImpliedProducer producer, DiskBatch batch)
    {
        if (producer.Last?.Header.ProducerEpoch != batch.Header.ProducerEpoch)
        {
            producer.Data.Clear();
        }
        producer.Last = batch;
        if (!batch.Header.IsControl)
        {
            producer.Data.Add(batch);
            if (batch.Header.IsTransactional)
            {
                producer.Open.Add(batch);
            }
            return;
        }
        var ended = producer.Open;
        (producer.Open, producer.Marker) = ([], batch);
        if (batch.IsAbort && ended.Count > 0)
        {
            _abortedData.UnionWith(ended);
            Aborted[batch.Base] = new AbortedTransaction(
                new ProducerId(batch.Header.Producer), ended[0].Base, batch.Base, FirstOpen ?? batch.End);
        }
    }
}

/// <summary>One producer of an <see cref="ImpliedState"/>.</summary>
internal sealed class ImpliedProducer
{
    public DiskBatch Last { get; set; } = null!;

    public DiskBatch? Marker { get; set; }

    /// <summary>The data batches of the latest producer epoch.</summary>
    public List<DiskBatch> Data { get; } = [];

    /// <summary>The batches of the open transaction.</summary>
    public List<DiskBatch> Open { get; set; } = [];

    public Offset? OpenFrom => Open.Count == 0 ? null : Open[0].Base;
}
