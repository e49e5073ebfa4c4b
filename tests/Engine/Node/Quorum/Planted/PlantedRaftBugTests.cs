using System.Linq;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Engine.Node.Quorum;

public sealed class PlantedRaftBugTests(ITestOutputHelper output)
{
    private const int SchedulesMax = 30_000;

    public static TheoryData<string> Usual => Names(isRare: false);

    public static TheoryData<string> Rare => Names(isRare: true);

    [Theory]
    [MemberData(nameof(Usual))]
    [Trait("Set", "Slow")]
    public void Random_schedules_find_the_bug(string name) => Find(name);

    [Fact]
    public void The_edits_of_all_bugs_fit_the_sources() => Assert.All(
        PlantedRaftBugs.All,
        static bug => Assert.Contains(MutatedRaft.Edited(bug), text => text.Contains(bug.Edits[0].After)));

    [LongTheory]
    [MemberData(nameof(Rare))]
    public void Many_random_schedules_find_the_bug(string name) => Find(name);

    private static TheoryData<string> Names(bool isRare) =>
        [.. PlantedRaftBugs.All.Where(bug => bug.IsRare == isRare).Select(static bug => bug.Name)];

    private void Find(string name)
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
