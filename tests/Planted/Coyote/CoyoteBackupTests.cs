using System;
using System.Linq;
using Microsoft.Coyote.Runtime;
using Microsoft.Coyote.Specifications;
using Microsoft.Coyote.SystematicTesting;
using Testbed.Testing.Coyote;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Planted;

/// <summary>Coyote chooses the order of the requests of a <see cref="BackupJobRace"/>.</summary>
public sealed class CoyoteBackupTests(ITestOutputHelper output)
{
    private const uint RunsMax = 5_000;
    private const int ActorCount = 5;

    [Theory]
    [InlineData(nameof(Explorer.CoyotePrioritization), 100)]
    [LongData(nameof(Explorer.CoyotePrioritization), RunsMax)]
    [LongData(nameof(Explorer.CoyoteRandom), RunsMax)]
    public void Two_jobs_harm_no_backup(string explorer, uint runs)
    {
        var (count, takeovers, problem) = Explore(explorer, runs);

        output.WriteLine($"{count} runs, {takeovers} with a lost lease");
        Assert.Null(problem);
        Assert.Equal(runs, (uint)count);
        Assert.True(takeovers > 0);
    }

    [LongTheory]
    [InlineData("overlapping-backups-leave-none")]
    [InlineData("paused-backup-goes-on")]
    public void Coyote_finds_a_bug_of_the_lease(string name)
    {
        var copy = new MutatedAssemblies(RoomCompiler.Compile(MutatedSources.Of(PlantedBugs.Find(name))));

        var (count, _, problem) =
            copy.Call<(int, int, string?)>(Explore, nameof(Explorer.CoyotePrioritization), RunsMax);

        output.WriteLine($"run {count}: {problem}");
        Assert.StartsWith("a backup ", problem);
    }

    private static (int Count, int Takeovers, string? Problem) Explore(string explorer, uint runs)
    {
        var (count, takeovers) = (0, 0);
        using var engine = TestingEngine.Create(Enum.Parse<Explorer>(explorer).Configure(runs), Iterate);
        engine.Run();
        var report = engine.TestReport;
        return (count, takeovers, report.BugReports.Concat(report.InternalErrors).FirstOrDefault());

        void Iterate(ICoyoteRuntime runtime)
        {
            var race = new BackupJobRace((ulong)runtime.RandomInteger(int.MaxValue));
            var choice = new OperationChoice(ActorCount);
            try
            {
                var flaw = race.Run(choice);
                (count, takeovers) = (count + 1, takeovers + (race.HasLostLease ? 1 : 0));
                Specification.Assert(flaw is null, "a backup {0}", flaw ?? "");
            }
            finally
            {
                choice.End();
            }
        }
    }
}
