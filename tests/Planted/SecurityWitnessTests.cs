using System.Threading.Tasks;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Planted;

/// <summary>The witnesses of the bugs of security. They share one build, because compiling is slow.</summary>
public sealed class SecurityWitnessTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Each_witness_shows_its_bug_at_once()
    {
        using var program = MutatedProgram.BuildSwitched(PlantedSecurityBugs.All);
        foreach (var bug in PlantedSecurityBugs.All)
        {
            program.ActiveBug = bug.Name;
            await WitnessRuns.ShowAtOnce(bug, program, output);
        }
    }
}
