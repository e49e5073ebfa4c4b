using System;
using System.Net.Http.Json;
using System.Threading.Tasks;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Shop;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Examples;

/// <summary>A test gives a program with EF Core another database.</summary>
public sealed class ShopDatabaseTests
{
    [ClusterProperty(MaxTest = 2)]
    public async Task Two_instances_share_a_file(SimulatedCluster cluster)
    {
        var options = WithDatabase(database => database.UseSqlite($"Data Source={cluster.Folder}/shop.db"));
        cluster.CreateTopic("orders");
        using var first =
            cluster.RunProgram<Program>("first", options).CreateClient(new() { Retries = true });
        using var other =
            cluster.RunProgram<Program>("other", options).CreateClient(new() { Retries = true });

        await first.PostAsJsonAsync("/orders", new Order(1, Count: 2));

        Assert.Equal(new Order(1, Count: 2), await other.GetFromJsonAsync<Order>("/orders/1"));
    }

    [Fact]
    public void A_connection_of_the_test_is_refused()
    {
        var scenario = new ClusterScenario(typeof(ShopDatabaseTests), nameof(ShareAConnection));
        Assert.Contains("Use a file", Assert.Throws<ClusterPropertyException>(scenario.Check).Message);
    }

    private static void ShareAConnection(SimulatedCluster cluster)
    {
        using var connection = new SqliteConnection("Data Source=:memory:");
        connection.Open();
        cluster.RunProgram<Program>("shop", WithDatabase(database => database.UseSqlite(connection)));
        cluster.RunUntilQuiet();
    }

    private static ProgramOptions WithDatabase(Action<DbContextOptionsBuilder> choose) => new()
    {
        ConfigureServices = services => services
            .RemoveAll<IDbContextOptionsConfiguration<ShopDatabase>>()
            .AddDbContext<ShopDatabase>(choose),
    };
}
