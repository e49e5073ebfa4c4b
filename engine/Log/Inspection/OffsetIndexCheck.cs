namespace Testbed.Log;

/// <summary>
/// Compares an offset index with the batches of its segment, which the caller passes in order. Each entry
/// must have the start position and the last offset of a batch.
/// </summary>
internal sealed class OffsetIndexCheck(OffsetIndex index, string file, FindingList findings)
{
    private int _next;    // the next index entry to check

    public void OnBatch(in BatchSpan batch, long position)
    {
        PassBefore(position);
        if (_next == index.Count || index.At(_next).Position != position)
        {
            return;
        }
        var entry = index.At(_next);
        if (entry.Offset != batch.EndOffset - 1)
        {
            findings.Problem(
                file,
                $"entry {_next} has offset {entry.Offset} for the batch at byte {position}, "
                    + $"which ends at {batch.EndOffset - 1}");
        }
        _next++;
    }

    /// <summary>
    /// Reports the entries beyond the last valid batch. If the segment was still being written, they are
    /// reported as harmless, because a crash can keep an entry and lose its batch.
    /// </summary>
    public void OnEnd(bool isWritten) => PassBefore(long.MaxValue, isWritten);

    private void PassBefore(long position, bool isCrashLeft = false)
    {
        while (_next < index.Count && index.At(_next).Position < position)
        {
            var entry = index.At(_next);
            findings.Report(
                isCrashLeft,
                file,
                $"entry {_next} of offset {entry.Offset} has position {entry.Position}, "
                    + "where no batch begins");
            _next++;
        }
    }
}
