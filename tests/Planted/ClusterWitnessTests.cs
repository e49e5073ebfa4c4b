using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Planted;

/// <summary>The witnesses for quorum, replication, groups, transactions and security.</summary>
/// <remarks>Apart from the others because classes run side by side.</remarks>
public sealed class ClusterWitnessTests(ITestOutputHelper output)
{
    [Theory]
    [MemberData(nameof(PlantedBugs.ClusterNames), MemberType = typeof(PlantedBugs))]
    public void A_witness_shows_the_bug_at_once(string name) => WitnessRuns.ShowAtOnce(name, output);
}
