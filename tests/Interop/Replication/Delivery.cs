using System.Collections.Generic;
using System.Linq;

namespace Testbed.Tests.Interop;

/// <summary>Counts how the written records, numbered from 0, reached a consumer.</summary>
/// <param name="ReadCount">All that it got.</param>
/// <param name="MissingCount">Records that it did not get.</param>
/// <param name="RepeatedCount">Records that it got although it had them.</param>
/// <param name="DisorderedCount">Records that arrived after a later record of their partition.</param>
internal sealed record Delivery(int ReadCount, int MissingCount, int RepeatedCount, int DisorderedCount)
{
    /// <summary>Each once, in order.</summary>
    public static Delivery Perfect(int writtenCount) => new(writtenCount, 0, 0, 0);

    public static Delivery Of(IReadOnlyList<NumberedRecord> records, int writtenCount)
    {
        var read = new HashSet<long>();
        var latest = new Dictionary<int, long>();
        var disordered = 0;
        foreach (var record in records)
        {
            read.Add(record.Number);
            var before = latest.GetValueOrDefault(record.Partition, -1);
            disordered += record.Number < before ? 1 : 0;
            latest[record.Partition] = long.Max(before, record.Number);
        }
        var missing = Enumerable.Range(0, writtenCount).Count(number => !read.Contains(number));
        return new Delivery(records.Count, missing, records.Count - read.Count, disordered);
    }
}
