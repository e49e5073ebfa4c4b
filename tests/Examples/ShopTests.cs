using System.Linq;
using System.Net.Http.Json;
using System.Threading.Tasks;
using Shop;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Examples;

/// <summary>A web API with an outbox, on EF Core and a real SQLite file.</summary>
public sealed class ShopTests
{
    [ClusterProperty(MaxTest = 8, EndSize = 20)]
    public async Task Each_accepted_order_is_stored_and_published(SimulatedCluster cluster, Distinct<int> ids)
    {
        var orders = ids.Select(id => new Order(id, Count: 2)).ToList();
        cluster.CreateTopic("orders");
        using var client = cluster.RunProgram<Program>("shop").CreateClient(new() { Retries = true });

        await cluster.SpreadAsync(orders, async order =>
            (await client.PostAsJsonAsync("/orders", order)).EnsureSuccessStatusCode());
        cluster.RunUntilQuiet();

        Assert.Equal(orders, cluster.ReadAll<int, Order>("orders").Distinct().OrderBy(order => order.Id));
        Assert.Equal(orders[0], await client.GetFromJsonAsync<Order>($"/orders/{orders[0].Id}"));
    }
}
