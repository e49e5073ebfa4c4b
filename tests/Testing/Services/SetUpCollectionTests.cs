using System.Collections.Generic;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Testing.Services;

/// <summary>A rewritten test has its own collections, and a failure says so.</summary>
public sealed class SetUpCollectionTests
{
    private static readonly Dictionary<string, int> Prices = [];

    [Fact]
    public void A_failure_names_a_collection_that_the_set_up_has_filled()
    {
        Prices["tea"] = 3;
        var scenario = new ClusterScenario(GetType(), nameof(ReadPrice)) { Settings = new() { MaxTest = 1 } };

        var failure = Assert.Throws<ClusterPropertyException>(scenario.Check);

        Assert.Contains("but not inside it: SetUpCollectionTests.Prices.", failure.Message);
    }

    private static bool ReadPrice(SimulatedCluster cluster) =>
        cluster.SchemaRegistryUrl is not "" && Prices.ContainsKey("tea");
}
