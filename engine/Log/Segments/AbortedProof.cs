using System;

namespace Testbed.Log;

/// <summary>Checks a segment's stored transaction index against one rebuilt from its batches.</summary>
/// <param name="isExact">
/// False if compaction may have removed records. The stored index may then have more entries, or entries that
/// start at lower offsets.
/// </param>
internal sealed class AbortedProof(bool isExact)
{
    public bool Holds(AbortedTransactionIndex told, AbortedTransactionIndex found) =>
        told.Bytes.Span.SequenceEqual(found.Bytes.Span) || (!isExact && Covers(told, found));

    /// <summary>Whether each rebuilt entry has a stored match. Both are sorted by marker offset.</summary>
    private static bool Covers(AbortedTransactionIndex told, AbortedTransactionIndex found)
    {
        var next = 0;
        for (var i = 0; i < found.Count; i++)
        {
            var wanted = found.At(i);
            while (next < told.Count && told.At(next).Last < wanted.Last)
            {
                next++;
            }
            if (next == told.Count || !IsAsWide(told.At(next), wanted))
            {
                return false;
            }
        }
        return true;
    }

    private static bool IsAsWide(in AbortedTransaction told, in AbortedTransaction found) =>
        told.ProducerId == found.ProducerId
        && told.Last == found.Last
        && told.First <= found.First
        && told.LastStable <= found.LastStable;
}
