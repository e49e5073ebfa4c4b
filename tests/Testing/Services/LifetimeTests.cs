using System.Collections.Generic;
using System.Threading.Tasks;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Testing.Services;

public sealed class LifetimeTests
{
    [Fact]
    public void Each_run_initializes_and_disposes_its_instance()
    {
        List<string> calls = [];
        new ClusterScenario(typeof(Prepared), nameof(Prepared.Test))
        {
            ConstructorArguments = [calls],
            Settings = new ScenarioSettings { MaxTest = 2, Brokers = 1, Faults = ClusterFaults.None },
        }.Check();
        Assert.Equal(["begin", "test 1", "end", "begin", "test 1", "end"], calls);
    }

    private sealed class Prepared(List<string> calls) : IAsyncLifetime
    {
        public async Task InitializeAsync()
        {
            await Task.Yield();
            calls.Add("begin");
        }

        public void Test(SimulatedCluster cluster) => calls.Add($"test {cluster.BrokerCount}");

        public Task DisposeAsync()
        {
            calls.Add("end");
            return Task.CompletedTask;
        }
    }
}
