using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Testing.Examples;

/// <summary>
/// Activity tracking: two instances count page views in a database. The database stores each partition's
/// offset with the counts, so a record that is delivered again is counted once.
/// </summary>
public sealed class ActivityTracking
{
    private readonly Dictionary<SitePage, int> _views = [];
    private readonly Dictionary<int, long> _countedEnds = [];    // by partition

    [ClusterProperty(MaxTest = 5)]
    public void Every_view_is_counted_once(SimulatedCluster cluster, PageView[] views)
    {
        cluster.CreateTopic("views", partitions: 3);
        cluster.Run("counter-1", Count);
        cluster.Run("counter-2", Count);

        cluster.Produce("views", views, static view => $"user-{view.User}");
        cluster.RunUntilQuiet();

        Assert.Equal(views.CountBy(static view => view.Page).ToDictionary(), _views);
    }

    private void Count(ServiceHost host)
    {
        using var consumer = host.Consumer<string, PageView>(new ConsumerConfig
        {
            GroupId = "counters", AutoOffsetReset = AutoOffsetReset.Earliest, EnableAutoOffsetStore = false,
        });
        consumer.Subscribe("views");
        while (true)
        {
            var view = consumer.Consume(host.Stopping);
            if (view.Offset >= _countedEnds.GetValueOrDefault(view.Partition))
            {
                _views[view.Message.Value.Page] = _views.GetValueOrDefault(view.Message.Value.Page) + 1;
                _countedEnds[view.Partition] = view.Offset + 1;
            }
            consumer.StoreOffset(view);
        }
    }
}

public sealed record PageView(byte User, SitePage Page);

public enum SitePage
{
    Home,
    Search,
    Basket,
}
