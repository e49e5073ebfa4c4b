using System;

namespace Testbed.Log;

/// <summary>Checks a segment's stored transaction index against one rebuilt from its batches.</summary>
/// <param name="isExact">
/// False if compaction may have removed records. The stored index may then have more entries, or entries that
/// start at lower offsets.
/// </param>
internal sealed class AbortedIndexVerifier(bool isExact)
{
    public bool Holds(AbortedTransactionIndex stored, AbortedTransactionIndex rebuilt) =>
        stored.Bytes.Span.SequenceEqual(rebuilt.Bytes.Span) || (!isExact && Covers(stored, rebuilt));

    /// <summary>Whether each rebuilt entry has a stored match. Both are sorted by marker offset.</summary>
    private static bool Covers(AbortedTransactionIndex stored, AbortedTransactionIndex rebuilt)
    {
        var next = 0;
        for (var i = 0; i < rebuilt.Count; i++)
        {
            var wanted = rebuilt.At(i);
            while (next < stored.Count && stored.At(next).Last < wanted.Last)
            {
                next++;
            }
            if (next == stored.Count || !IsAsWide(stored.At(next), wanted))
            {
                return false;
            }
        }
        return true;
    }

    private static bool IsAsWide(in AbortedTransaction stored, in AbortedTransaction rebuilt) =>
        stored.ProducerId == rebuilt.ProducerId
        && stored.Last == rebuilt.Last
        && stored.First <= rebuilt.First
        && stored.LastStable <= rebuilt.LastStable;
}
