using System.Linq;
using System.Net.Http.Json;
using System.Threading.Tasks;
using Ordering;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>Two instances of a web API with an outbox, on EF Core with migrations.</summary>
internal static class OrderingExample
{
    public static async Task Each_accepted_order_is_published(SimulatedCluster cluster, Distinct<int> ids)
    {
        var database = cluster.UsePostgres("db:5432/ordering");
        cluster.CreateTopic("orders");
        using var first = cluster.RunProgram<Order>("ordering-a").CreateClient(new() { Retries = true });
        using var second = cluster.RunProgram<Order>("ordering-b").CreateClient(new() { Retries = true });

        var orders = ids.Select(id => new Order(id, Count: 2)).ToList();
        await cluster.SpreadAsync(orders, async order =>
        {
            var client = order.Id % 2 == 0 ? first : second;
            (await client.PostAsJsonAsync("/orders", order)).EnsureSuccessStatusCode();
        });
        cluster.RunUntilQuiet();

        Assert.Equal(ids, database.Query<int>("""select "Id" from "Orders" order by 1"""));
        Assert.Equal(orders, cluster.ReadAll<int, Order>("orders").Distinct().OrderBy(order => order.Id));
        Assert.Empty(database.Query("""select * from "Outbox" """));
    }
}
