using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Compares a segment's transaction index with the aborted transactions found by replaying the log. If the
/// replay is exact, both must be equal. Otherwise only transactions that appear in both are compared.
/// </summary>
/// <param name="file">The name of the index file.</param>
/// <param name="isExact">
/// Whether the replay began at offset 0 or from a producer snapshot, and has missed no batch or producer.
/// </param>
/// <param name="mayLackTail">Whether the newest entries may not have been written yet.</param>
/// <param name="end">
/// The end offset of the replay. Entries at or above it are ignored, because a running broker may have added
/// them after the segment was read.
/// </param>
/// <param name="findings">Collects the problems that the check reports to the user.</param>
internal sealed class AbortedCheck(
    string file, bool isExact, bool mayLackTail, Offset end, FindingList findings)
{
    public void Compare(
        Offset segmentBase, ReadOnlyMemory<byte>? bytes, IReadOnlyList<AbortedTransaction> replayed)
    {
        var index = AbortedTransactionIndex.TryParse(segmentBase, bytes ?? default, out var problem);
        if (index is null)
        {
            findings.Problem(file, problem);
            return;
        }
        var next = 0;
        for (var i = 0; i < index.Count && index.At(i).Last < end; i++)
        {
            var entry = index.At(i);
            while (next < replayed.Count && replayed[next].Last < entry.Last)
            {
                ReportMissing(replayed[next]);
                next++;
            }
            if (next < replayed.Count && replayed[next].Last == entry.Last)
            {
                CompareOne(i, entry, replayed[next]);
                next++;
            }
            else if (isExact)
            {
                findings.Problem(file, $"entry {i} ends at {entry.Last}, where the log has no abort marker");
            }
        }
        for (; next < replayed.Count && !mayLackTail; next++)
        {
            ReportMissing(replayed[next]);
        }
    }

    private void CompareOne(int number, in AbortedTransaction entry, in AbortedTransaction replayed)
    {
        var isSame = isExact
            ? entry == replayed
            : entry.ProducerId == replayed.ProducerId && entry.First <= replayed.First;
        if (!isSame)
        {
            findings.Problem(file, $"entry {number} is {Describe(entry)}; the log has {Describe(replayed)}");
        }
    }

    private void ReportMissing(in AbortedTransaction replayed)
    {
        if (isExact)
        {
            findings.Problem(file, $"lacks {Describe(replayed)}");
        }
    }

    private static string Describe(in AbortedTransaction transaction) =>
        $"producer {transaction.ProducerId} from {transaction.First} to {transaction.Last}, "
        + $"last stable offset {transaction.LastStable}";
}
