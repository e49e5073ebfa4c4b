using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Compares a time index with the batches of its segment, which the caller passes in order. Each entry must
/// have the largest timestamp so far and point to the batch with that timestamp.
/// </summary>
internal sealed class TimeIndexCheck(TimeIndex index, string file, FindingList findings)
{
    private int _next;                      // the next index entry to check
    private long _maxTimestampMs = -1;      // of the batches so far

    public void OnBatch(in BatchSpan batch)
    {
        PassBefore(batch.BaseOffset);
        var isLatest = batch.MaxTimestampMs > _maxTimestampMs;
        _maxTimestampMs = isLatest ? batch.MaxTimestampMs : _maxTimestampMs;
        if (_next == index.Count || index.At(_next).Offset >= batch.EndOffset)
        {
            return;
        }
        var entry = index.At(_next);
        if (!isLatest || entry.MaxTimestampMs != batch.MaxTimestampMs)
        {
            findings.Problem(
                file,
                $"entry {_next} has timestamp {entry.MaxTimestampMs} at offset {entry.Offset}; "
                    + $"the batch there has {batch.MaxTimestampMs}, "
                    + $"and the largest timestamp up to that batch is {_maxTimestampMs}");
        }
        _next++;
    }

    /// <summary>
    /// Called after the last valid batch. If the segment was still being written, leftover entries are
    /// reported as harmless, because a crash can keep an entry and lose its batch. Any other segment must
    /// have an entry for its largest timestamp.
    /// </summary>
    public void OnEnd(bool isWritten)
    {
        PassBefore(new Offset(long.MaxValue), isWritten);
        var last = index.Last?.MaxTimestampMs ?? -1;
        if (!isWritten && last < _maxTimestampMs)
        {
            findings.Problem(
                file, $"the largest timestamp {_maxTimestampMs} has no entry; the last entry has {last}");
        }
    }

    private void PassBefore(Offset offset, bool isCrashLeft = false)
    {
        while (_next < index.Count && index.At(_next).Offset < offset)
        {
            var entry = index.At(_next);
            findings.Report(
                isCrashLeft,
                file,
                $"entry {_next} of timestamp {entry.MaxTimestampMs} has offset {entry.Offset}, "
                    + "where no batch is");
            _next++;
        }
    }
}
