using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Testing.Examples;

/// <summary>
/// Log aggregation: a service copies log lines to an archive. With the default of enable.auto.offset.store, a
/// line counts as done when Consume returns it. A crash during a slow write then loses the line.
/// </summary>
public sealed class LogAggregation
{
    private readonly HashSet<string> _archive = [];

    [ClusterProperty(MaxTest = 5)]
    public void Every_line_is_archived(SimulatedCluster cluster, int[] codes) =>
        Archive(cluster, codes, storesAutomatically: false);

    [Fact]
    public void The_default_settings_lose_a_line()
    {
        var scenario = new ClusterScenario(typeof(LogAggregation), nameof(With_the_default_settings))
        {
            Settings = new ScenarioSettings { StartSize = 20, ShrinkRunsMax = 10 },
        };
        var failure = Assert.Throws<ClusterPropertyException>(scenario.Check);
        Assert.Contains("Assert.Subset() Failure", failure.Message);
    }

    private void With_the_default_settings(SimulatedCluster cluster, int[] codes) =>
        Archive(cluster, codes, storesAutomatically: true);

    private void Archive(SimulatedCluster cluster, int[] codes, bool storesAutomatically)
    {
        var lines = codes.Select(static (code, index) => $"request {index} ended with {code}").ToList();
        var config = new ConsumerConfig
        {
            GroupId = "archivers",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoOffsetStore = storesAutomatically,
        };
        cluster.Run("archiver", async host =>
        {
            using var consumer = host.Consumer<Ignore, string>(config);
            consumer.Subscribe("logs");
            while (true)
            {
                var line = consumer.Consume(host.Stopping);
                await Task.Delay(TimeSpan.FromSeconds(2), host.Time);    // the archive is slow
                _archive.Add(line.Message.Value);
                if (!storesAutomatically)
                {
                    consumer.StoreOffset(line);
                }
            }
        });

        cluster.Produce("logs", lines);
        cluster.RunUntilQuiet();

        Assert.Subset(_archive, lines.ToHashSet());
    }
}
