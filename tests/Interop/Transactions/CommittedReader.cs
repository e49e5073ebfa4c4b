using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;

namespace Testbed.Tests.Interop;

/// <summary>Follows a topic with kcat and read_committed. Each record is a line: key, blank, value.</summary>
internal sealed class CommittedReader(ClusterProcesses cluster, string topic) : IAsyncDisposable
{
    private const int ShownCount = 10;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(180);

    // With -E, kcat also continues when no broker can be reached for a moment.
    private readonly ChildProcess _follower = ChildProcess.Start(Command(cluster, topic, "committed", "-E"));

    public IReadOnlyList<string> Lines =>
        _follower.OutputText.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Reads the topic to its end with a new consumer.</summary>
    /// <param name="cluster">The brokers.</param>
    /// <param name="topic">The topic.</param>
    /// <param name="isolation">"committed" or "uncommitted".</param>
    public static async Task<IReadOnlyList<string>> ReadAll(
        ClusterProcesses cluster, string topic, string isolation = "committed") =>
        (await ClientProgram.Run(Command(cluster, topic, isolation, "-e"))).Succeeded().Lines;

    /// <summary>Waits for this many records in total. False if the time passes first.</summary>
    public Task<bool> Reads(int count) => _follower.Prints(count, Limit);

    /// <summary>
    /// Names the records that this reader, or a new one, reads more or less often than expected.
    /// </summary>
    public async Task<IReadOnlyList<string>> Differences(IReadOnlyList<string> expected)
    {
        var readAgain = await ReadAll(cluster, topic);
        var first = Compare("the first reader", expected, Lines);
        return [.. first, .. Compare("a new reader", expected, readAgain)];
    }

    public ValueTask DisposeAsync() => _follower.DisposeAsync();

    private static IEnumerable<string> Compare(
        string reader, IReadOnlyList<string> expected, IReadOnlyList<string> read) =>
        read.Select(static line => (Line: line, Count: 1))
            .Concat(expected.Select(static line => (Line: line, Count: -1)))
            .AggregateBy(static one => one.Line, 0, static (surplus, one) => surplus + one.Count)
            .Where(static one => one.Value != 0)
            .Take(ShownCount)
            .Select(one => $"{reader} has {read.Count} of {expected.Count} records; "
                + $"`{one.Key}` is {(one.Value < 0 ? "missing" : "surplus")}");

    private static CommandLine Command(
        ClusterProcesses cluster, string topic, string isolation, string flag) =>
        cluster.KcatCommand(
            flag, "-C", "-t", topic, "-o", "beginning", "-u", "-q", "-f", "%k %s\\n",
            "-X", $"isolation.level=read_{isolation}", "-X", "topic.metadata.refresh.interval.ms=3000");
}
