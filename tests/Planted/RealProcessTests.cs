using System.IO;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Planted;

/// <summary>
/// `testbed verify` finds planted bugs in real processes, from the clients' histories alone.
/// </summary>
public sealed class RealProcessTests
{
    [LongTheory]
    [InlineData("followers-not-waited-for", "cut-off-leader", "inconsistent-offsets|lost-write|unseen")]
    [InlineData("fetch-above-stable-offset", "rolling-restart", "aborted-read|precommitted-read")]
    [InlineData("delayed-fetch-without-aborts", "rolling-restart", "aborted-read")]
    public async Task Verify_finds_the_bug(string bug, string plan, string promises)
    {
        using var program = MutatedProgram.Build(PlantedBugs.Find(bug));
        var text =
            await File.ReadAllTextAsync(Path.Join(RepositoryFolder.Root, "runner", "Sim", $"{plan}.json"));
        await File.WriteAllTextAsync(
            Path.Join(program.Folder, "safe.json"), text.Replace("\"acks\": 1", "\"acks\": -1"));

        var (exitCode, output) = await program.Run("verify", "safe.json");

        Assert.Matches($"broken promise ({promises})", output);
        Assert.Equal(1, exitCode);
    }
}
