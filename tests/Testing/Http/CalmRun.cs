using Testbed.Foundation;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Testing;

/// <summary>Runs a method of a test class once, with one broker and without faults.</summary>
internal static class CalmRun
{
    public static void Passes<TTests>(string method, params object[] constructorArguments)
    {
        var problem = Problem<TTests>(method, constructorArguments);
        Assert.True(problem is null, problem);
    }

    /// <summary>Returns the broken promise as text, or null.</summary>
    public static string? Problem<TTests>(string method, params object[] constructorArguments)
    {
        var scenario = new ClusterScenario(typeof(TTests), method)
        {
            ConstructorArguments = constructorArguments,
            Settings = new ScenarioSettings { Brokers = 1, Faults = ClusterFaults.None },
        };
        var plan = scenario.PlanOf(1, 0) with { DurationMs = 3_000 };
        return scenario.Prepare(plan, null).RunUntil(Instant.Never).Violation?.Promise.ToString();
    }
}
