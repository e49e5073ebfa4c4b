using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Threading.Tasks;

namespace Testbed.Tests.Interop;

/// <summary>All records of a topic, and when each was written, in ms since 1970.</summary>
internal sealed class WrittenRecords(IReadOnlyDictionary<NumberedRecord, long> timesMs)
{
    public IReadOnlyCollection<NumberedRecord> All { get; } = [.. timesMs.Keys];

    public static async Task<WrittenRecords> Read(ClusterProcesses cluster, string topic)
    {
        var run = await ClientProgram.Run(cluster.KcatCommand(
            "-C", "-t", topic, "-o", "beginning", "-e", "-q", "-f", "%T " + NumberedRecord.Format));
        var lines = run.Succeeded().Lines.Select(static line => line.Split(' ', 2));
        return new WrittenRecords(lines.ToDictionary(
            static parts => NumberedRecord.Parse(parts[1]),
            static parts => long.Parse(parts[0], CultureInfo.InvariantCulture)));
    }

    /// <summary>Null for a record that was never written so.</summary>
    public long? TimeMs(NumberedRecord record) =>
        timesMs.TryGetValue(record, out var timeMs) ? timeMs : null;

    /// <summary>Returns the offset after the last record of each partition.</summary>
    public IEnumerable<(int Partition, long End)> Ends() =>
        All.GroupBy(static record => record.Partition, static record => record.Offset)
            .Select(static offsets => (offsets.Key, offsets.Max() + 1));
}
