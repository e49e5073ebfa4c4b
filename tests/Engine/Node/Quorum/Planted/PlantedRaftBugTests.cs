using System.Linq;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Engine.Node.Quorum;

public sealed class PlantedRaftBugTests(ITestOutputHelper output)
{
    private const int SchedulesMax = 30_000;

    public static TheoryData<string> Names => [.. PlantedRaftBugs.All.Select(static bug => bug.Name)];

    [Fact]
    public void The_edits_of_all_bugs_fit_the_sources() => Assert.All(
        PlantedRaftBugs.All,
        static bug => Assert.Contains(MutatedRaft.Edited(bug), text => text.Contains(bug.Edits[0].After)));

    [LongTheory]
    [MemberData(nameof(Names))]
    public void Random_schedules_find_the_bug(string name)
    {
        var bug = PlantedRaftBugs.All.First(bug => bug.Name == name);
        var run = MutatedRaft.Compile(bug);
        var seed = 0;
        string? broken;
        while ((broken = run(seed)) is null && seed < SchedulesMax)
        {
            seed++;
        }
        output.WriteLine($"schedule {seed}: {broken}");
        Assert.NotNull(broken);
    }
}
