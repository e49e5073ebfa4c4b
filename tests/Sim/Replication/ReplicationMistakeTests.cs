using System.Linq;
using Testbed.Models.Checking;
using Testbed.Models.Replication;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Sim.Replication;

/// <summary>Each mistake in the rules breaks a promise, and the shortest way to it is told.</summary>
public sealed class ReplicationMistakeTests(ITestOutputHelper output)
{
    public static TheoryData<string> Names => [.. ReplicationMistake.All.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    [Trait("Set", "Slow")]
    public void A_mistake_in_the_rules_is_found_and_the_judge_refuses_it(string name)
    {
        var mistake = ReplicationMistake.All[name];
        var specification = new ReplicationSpecification(mistake.Bounds, mistake.Rules);
        var report = new StateChecker<ReplicationState, ReplicationStep>(specification).Run();
        output.WriteLine($"{report}");
        Assert.Equal((mistake.Harm, mistake.Steps), (report.Violation, report.Trace.Count));

        var refused = new ReplicationWalk(mistake.Bounds, mistake.Rules).Follow(report.Trace);
        output.WriteLine($"{refused}");
        Assert.Equal(mistake.Promise, refused?.Id);
    }

    [Fact]
    public void Every_mistake_that_the_rules_can_make_is_here() => Assert.Equal(
        typeof(ReplicationRules).GetProperties().Where(static rule => rule.PropertyType == typeof(bool))
            .Select(static rule => rule.Name).Order(),
        ReplicationMistake.All.Keys.Order());
}
