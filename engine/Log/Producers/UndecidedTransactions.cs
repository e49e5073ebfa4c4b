using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// The transactions whose marker is not yet below the high watermark. Their records are unstable, because a
/// new leader may not have the marker. Transactions must be added in marker order.
/// </summary>
internal sealed class UndecidedTransactions
{
    private readonly Queue<CompletedTransaction> _byMarker = new();
    private readonly SortedSet<long> _firsts = [];    // first offsets of the transactions in _byMarker

    /// <summary>The lowest first offset of these transactions, or null if there are none.</summary>
    public Offset? First => _firsts.Count == 0 ? null : new Offset(_firsts.Min);

    /// <summary>
    /// Like <see cref="First"/>, but ignores markers below this high watermark. A state that a truncation has
    /// rebuilt has such markers until the high watermark moves again, which an idle partition never does.
    /// </summary>
    public Offset? FirstAt(Offset highWatermark) =>
        _byMarker.TryPeek(out var oldest) && oldest.Last < highWatermark ? Search(highWatermark) : First;

    public void Add(in CompletedTransaction completed)
    {
        var isNew = _firsts.Add(completed.First.Value);
        Invariant.Assert(isNew);
        _byMarker.Enqueue(completed);
    }

    /// <summary>Removes the transactions whose marker is below the high watermark.</summary>
    public void OnHighWatermark(Offset highWatermark)
    {
        while (_byMarker.TryPeek(out var oldest) && oldest.Last < highWatermark)
        {
            _byMarker.Dequeue();
            _firsts.Remove(oldest.First.Value);
        }
        Invariant.Assert(_firsts.Count == _byMarker.Count);
    }

    private Offset? Search(Offset highWatermark)
    {
        Offset? first = null;
        foreach (var completed in _byMarker)
        {
            if (completed.Last >= highWatermark)
            {
                first = Offset.Min(first ?? completed.First, completed.First);
            }
        }
        return first;
    }
}
