using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Testing.Examples;

/// <summary>
/// A commit log with a materialized view: a service keeps the latest price of each product in memory. After
/// each start it rebuilds the view from a compacted topic. A null value deletes a product.
/// </summary>
public sealed class MaterializedView
{
    private Dictionary<int, decimal> _view = [];    // of the running process

    [ClusterProperty(MaxTest = 5)]
    public void The_view_has_the_latest_prices(
        SimulatedCluster cluster, (byte Product, decimal? Price)[] changes)
    {
        cluster.CreateTopic("prices", configs: new Dictionary<string, string>
        {
            ["cleanup.policy"] = "compact",
            ["segment.ms"] = "2000",
        });
        cluster.Run("catalogue", Follow);

        cluster.Produce("prices", changes.Select(static change =>
            new Message<int, decimal?> { Key = change.Product % 5, Value = change.Price }));
        cluster.RunUntilQuiet();

        var expected = changes.GroupBy(static change => change.Product % 5)
            .Where(static product => product.Last().Price is not null)
            .ToDictionary(static product => product.Key, static product => product.Last().Price!.Value);
        Assert.Equal(expected, _view);
    }

    private void Follow(ServiceHost host)
    {
        _view = [];
        using var consumer = host.Consumer<int, decimal?>(
            new ConsumerConfig { GroupId = "unused", EnableAutoCommit = false });
        consumer.Assign(new TopicPartitionOffset("prices", 0, Offset.Beginning));
        while (true)
        {
            var change = consumer.Consume(host.Stopping).Message;
            _view.Remove(change.Key);
            if (change.Value is { } price)
            {
                _view.Add(change.Key, price);
            }
        }
    }
}
