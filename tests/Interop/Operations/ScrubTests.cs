using System.IO;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>What an operator sees of `testbed scrub`.</summary>
public sealed class ScrubTests
{
    [Fact]
    public async Task Fresh_damage_of_an_only_replica_is_named_and_fails_the_health()
    {
        await using var broker = await BrokerProcess.Start();
        (await Run("topics --create --topic orders")).Succeeded(broker);
        (await Run("perf produce --topic orders --num-records 100 --record-size 100 --throughput -1"))
            .Succeeded(broker);
        Assert.Contains("0 repaired, 0 open.", (await Run("scrub")).Succeeded(broker).Text);
        var path = Path.Join(broker.Directory, "orders-0", "00000000000000000000.log");
        using (var file = File.OpenHandle(path, access: FileAccess.Write, share: FileShare.ReadWrite))
        {
            RandomAccess.Write(file, new byte[8], 100);
        }

        var scrub = await Run("scrub --topic orders --json");

        Assert.Equal(1, scrub.ExitCode);
        Assert.Contains("""
            "topic":"orders","partition":0,"finding":"the batch at byte 0 of
            """, scrub.Text);
        Assert.Contains("cannot be read: orders-0", (await Run("health")).Text);
        Assert.Equal(1, (await Run("scrub --topic ordres")).ExitCode);
        Assert.Equal(1, (await Run("scrub --broker 77")).ExitCode);

        Task<ClientRun> Run(string line) => ClientProgram.Run(
            TestbedProgram.Run([.. line.Split(' '), "--bootstrap-server", broker.Bootstrap]));
    }
}
