using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Planted;

/// <summary>The witnesses of the bugs that a single broker can have, and of undone fixes.</summary>
public sealed class WitnessTests(ITestOutputHelper output)
{
    [Theory]
    [MemberData(nameof(PlantedBugs.BrokerNames), MemberType = typeof(PlantedBugs))]
    public void A_witness_shows_the_bug_at_once(string name) => WitnessRuns.ShowAtOnce(name, output);
}
