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
    private const string Aborts = """
        {"version": 1, "seed": 1, "durationMs": 20000, "nodes": [{"id": 1}],
         "topics": [{"name": "in", "configs": {"retention.ms": "-1"}},
                    {"name": "out", "configs": {"retention.ms": "-1"}}],
         "clients": [{"kind": "transactional-producer", "id": 101, "topic": "in", "transactionalId": "a",
                      "abortsOneIn": 2, "pauseMsMax": 200},
                     {"kind": "transformer", "id": 102, "topic": "in", "output": "out", "group": "g",
                      "transactionalId": "b", "pauseMsMax": 1}]}
        """;

    private static string CutOffLeader =>
        File.ReadAllText(Path.Join(RepositoryFolder.Root, "runner", "Sim", "cut-off-leader.json"))
            .Replace("\"acks\": 1", "\"acks\": -1");

    [LongTheory]
    [InlineData("followers-not-waited-for", "inconsistent-offsets|lost-write|unseen")]
    [InlineData("fetch-above-stable-offset", "aborted-read")]
    [InlineData("delayed-fetch-without-aborts", "aborted-read")]
    public async Task Verify_finds_the_bug(string name, string promises)
    {
        var bug = PlantedBugs.Find(name);
        using var program = MutatedProgram.Build(bug);
        await File.WriteAllTextAsync(
            Path.Join(program.Folder, "safe.json"), bug.NeedsTransactions ? Aborts : CutOffLeader);

        var (exitCode, output) = await program.Run("verify", "safe.json");

        Assert.Matches($"broken promise ({promises})", output);
        Assert.Equal(1, exitCode);
    }
}
