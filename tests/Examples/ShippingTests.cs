using System.Linq;
using System.Text.Json;
using Confluent.Kafka;
using Shipping;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Examples;

/// <summary>A message handler of Wolverine.</summary>
public sealed class ShippingTests
{
    [ClusterProperty(MaxTest = 4, EndSize = 20)]
    public void Each_paid_order_is_shipped(SimulatedCluster cluster, Distinct<int> ids)
    {
        cluster.RunProgram<Shipment>("shipping");

        cluster.CreateTopic("shipments");
        cluster.Produce("payments", ids.Select(id => new OrderPaid(id, Count: 25)));
        cluster.RunUntilQuiet();

        var shipments = cluster.ReadAll<Ignore, string>("shipments")
            .Select(json => JsonSerializer.Deserialize<Shipment>(json, JsonSerializerOptions.Web)!);
        Assert.Equal(
            ids.Select(id => new Shipment(id, Parcels: 3)), shipments.Distinct().OrderBy(one => one.OrderId));
    }
}
