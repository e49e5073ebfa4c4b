using System.Globalization;
using System.Linq;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Kafka's own test of compaction.</summary>
public sealed class CompactionTesterTests
{
    private static readonly string[] Settings =
        ["log.cleaner.backoff.ms=100", "log.segment.bytes=1048576", "log.cleaner.min.cleanable.ratio=0.01"];

    [FactWith(Need.Long | Need.JavaTools)]
    public async Task Kafkas_tester_finds_the_latest_value_of_every_key()
    {
        await using var broker = await BrokerProcess.Start(Settings);
        var run = await ClientProgram.Run(Clients.JavaCommand(
            "log-compaction-tester", broker, "--messages", "100000", "--duplicates", "10",
            "--percent-deletes", "10", "--sleep", "3"));
        var lines = run.Succeeded(broker).Lines;

        Assert.Contains(lines, static line => line.EndsWith(" values, 0 mismatches."));
        var counts = lines.Single(static line => line.Contains("rows of data produced")).Split(' ');
        Assert.Equal("100000", counts[0]);
        Assert.InRange(int.Parse(counts[5], CultureInfo.InvariantCulture), 1, 50_000);
    }
}
