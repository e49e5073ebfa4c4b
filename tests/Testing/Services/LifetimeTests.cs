using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Testing.Services;

/// <summary>When a run of a test begins and ends.</summary>
public sealed class LifetimeTests
{
    [Fact]
    public void A_run_and_its_repetition_each_initialize_and_dispose_an_instance()
    {
        List<string> calls = [];
        new ClusterScenario(typeof(Prepared), nameof(Prepared.Test))
        {
            ConstructorArguments = [calls],
            Settings = new ScenarioSettings { MaxTest = 1, Brokers = 1, Faults = ClusterFaults.None },
        }.Check();
        Assert.Equal(["begin", "test 1", "end", "begin", "test 1", "end"], calls);
    }

    [Fact]
    public void A_run_is_not_quiet_while_a_slow_service_processes_a_record() => OneRun.Passes(cluster =>
    {
        List<int> done = [];
        cluster.Run("slow", host =>
        {
            using var consumer = host.Consumer<Ignore, int>(
                new ConsumerConfig { GroupId = "g", AutoOffsetReset = AutoOffsetReset.Earliest });
            consumer.Subscribe("in");
            while (consumer.Consume() is { } record)
            {
                host.Sleep(TimeSpan.FromSeconds(20));
                done.Add(record.Message.Value);
            }
        });
        cluster.Produce("in", Enumerable.Range(1, 40));    // these take more than ten minutes
        cluster.RunUntilQuiet();
        Assert.Equal(Enumerable.Range(1, 40), done);
    });

    [Fact]
    public void A_run_waits_for_a_slow_start_and_for_later_writes() => OneRun.Passes(cluster =>
    {
        var saves = 0;
        cluster.Run("late", host =>
        {
            host.Sleep(TimeSpan.FromSeconds(40));
            using (var consumer = host.Consumer<Ignore, int>(BuggyServices.Reading()))
            {
                consumer.Subscribe("in");
                consumer.Consume();
            }
            while (saves < 10)
            {
                host.Sleep(TimeSpan.FromSeconds(4));
                FakeCall.Run("store", $"saved part {saves}", () => saves++);
            }
        });
        cluster.Produce("in", [1]);
        cluster.RunUntilQuiet();
        Assert.Equal(10, saves);
    });

    [Theory]
    [InlineData(0, 15)]
    [InlineData(1, 135)]
    public void A_poller_does_not_keep_a_run_busy(int step, int secondsMax) => OneRun.Passes(cluster =>
    {
        cluster.Run("poller", host =>
        {
            for (var lease = 0; ; host.Sleep(TimeSpan.FromSeconds(1)))
            {
                FakeCall.Run("store", $"renewed lease {lease}", () => lease += step);
            }
        });
        cluster.RunUntilQuiet();
        Assert.InRange(cluster.Elapsed.TotalSeconds, 0, secondsMax);
    });

    /// <summary>
    /// With this seed, the restarted service waits in InitTransactions when the faults end.
    /// </summary>
    [Fact]
    public void A_run_is_not_quiet_while_a_service_waits_for_a_call() => Assert.StartsWith(
        "The replayed run passed",
        new ClusterScenario(typeof(Examples.Billing), nameof(Examples.Billing.Every_order_is_billed_once))
        {
            Settings = new ScenarioSettings { Brokers = 1, Replay = "512:1:o:*:10" },
        }.Check());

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
