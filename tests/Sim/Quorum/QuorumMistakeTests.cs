using System.Linq;
using Testbed.Models.Checking;
using Testbed.Models.Quorum;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Sim.Quorum;

/// <summary>Each mistake in the rules breaks a promise, and the shortest way to it is told.</summary>
public sealed class QuorumMistakeTests(ITestOutputHelper output)
{
    public static TheoryData<string> Names => [.. QuorumMistake.All.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    [Trait("Set", "Slow")]
    public void A_mistake_in_the_rules_is_found_and_the_judge_refuses_it(string name)
    {
        var mistake = QuorumMistake.All[name];
        var specification = new QuorumSpecification(mistake.Bounds, mistake.Rules);
        var report = new StateChecker<QuorumState, QuorumStep>(specification).Run();
        output.WriteLine($"{report}");
        Assert.Equal((mistake.Harm, mistake.Steps), (report.Violation, report.Trace.Count));

        var refused = new QuorumWalk(mistake.Bounds, mistake.Rules).Follow(report.Trace);
        output.WriteLine($"{refused}");
        Assert.Equal(mistake.Promise, refused?.Id);
    }

    [Fact]
    public void Every_mistake_that_the_rules_can_make_is_here() => Assert.Equal(
        typeof(QuorumRules).GetProperties().Where(static rule => rule.PropertyType == typeof(bool))
            .Select(static rule => rule.Name).Order(),
        QuorumMistake.All.Keys.Order());
}
