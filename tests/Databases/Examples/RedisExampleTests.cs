using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>The example with Redis is correct under all faults.</summary>
public sealed class RedisExampleTests
{
    [FactWith(Need.Long | Need.Redis)]
    public void A_few_runs_pass() => AssertPasses(runs: 4);

    [FactWith(Need.Long | Need.Redis)]
    public void A_whole_search_passes() => AssertPasses(runs: 100);

    private static void AssertPasses(int runs)
    {
        var test = new ClusterScenario(typeof(DedupExample), nameof(DedupExample.Each_vote_is_counted_once))
        {
            Settings = new() { MaxTest = runs },
        };
        var summary = test.Check();

        Assert.StartsWith($"Ok, passed {runs} runs", summary);
        Assert.Contains("Not shown: a failover of Redis that loses writes", summary);
    }
}
