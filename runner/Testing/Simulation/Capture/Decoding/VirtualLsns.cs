using System.Collections.Generic;
using System.IO;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>
/// Replaces the positions and transaction ids of the real log with ones that repeat. Each step of the server
/// owns a range of positions. The changes of concurrent transactions therefore interleave as the real ones.
/// </summary>
internal sealed class VirtualLsns
{
    private const long FirstLsn = 1 << 24;
    private const long StepSize = 1 << 16;
    private const long FirstTransactionId = 1_000;

    private readonly List<long> _stepEnds = [];    // the real end of the log after each step
    private readonly Dictionary<int, int> _counts = [];    // the positions in use, by step
    private readonly HashSet<long> _transactionIds = [];
    private (long Real, long Virtual) _last;

    /// <summary>A position between those of the past steps and those of the next one.</summary>
    public long End => FirstLsn + (_stepEnds.Count * StepSize);

    public void OnStep(long realEnd) => _stepEnds.Add(realEnd);

    /// <summary>Call in the order of decoding. The rows of a COPY can share a position.</summary>
    public long Of(long real)
    {
        if (real != _last.Real)
        {
            var step = _stepEnds.FindLastIndex(end => end <= real) + 1;
            var count = _counts[step] = _counts.GetValueOrDefault(step) + 1;
            if (count == StepSize)
            {
                throw new IOException($"CaptureChanges needs fewer than {StepSize} changes in one batch.");
            }
            _last = (real, FirstLsn + (step * StepSize) + count);
        }
        return _last.Virtual;
    }

    /// <summary>Ids rise with the first write of a transaction, and not with its commit.</summary>
    public long NewTransactionId(long firstLsn)
    {
        var id = FirstTransactionId + ((firstLsn - FirstLsn) / StepSize);
        while (!_transactionIds.Add(id))
        {
            id++;
        }
        return id;
    }
}
