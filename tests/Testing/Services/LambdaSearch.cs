using System;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Testing.Services;

/// <summary>Searches a lambda as a test with one broker.</summary>
internal sealed class LambdaSearch(Action<SimulatedCluster> test)
{
    /// <summary>Returns the summary of the runs.</summary>
    public static string Passes(ScenarioSettings settings, Action<SimulatedCluster> test) =>
        new ClusterScenario(typeof(LambdaSearch), nameof(Test))
        {
            ConstructorArguments = [test], Settings = settings with { Brokers = 1 },
        }.Check();

    /// <summary>Returns the message of the failure.</summary>
    public static string Fails(ScenarioSettings settings, Action<SimulatedCluster> test) =>
        Assert.Throws<ClusterPropertyException>(() => Passes(settings, test)).Message;

    /// <summary>Settings for one run that has only this aimed fault.</summary>
    public static ScenarioSettings With(string fault) => new() { Replay = $"1:2:t::5:d5000:{fault}" };

    private void Test(SimulatedCluster cluster) => test(cluster);
}
