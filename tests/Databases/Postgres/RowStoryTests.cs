using System.Linq;
using System.Threading.Tasks;
using Npgsql;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Runs;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>The story follows an input that is no record through the statements that have its id.</summary>
public sealed class RowStoryTests
{
    private const string Tables = "create table orders (id int); create table outbox (id int)";

    [FactWith(Need.Postgres)]
    public void A_lost_row_is_followed_from_table_to_table()
    {
        var run = Worlds.Run(GetType(), nameof(LoseTheThirdOrder), []);

        Assert.Contains("The input 3 was lost", $"{run.World.Violation}");
        Assert.Equal(
            ["inserted into orders (3)", "inserted into outbox (3)", "deleted from orders (3)"],
            ScenarioStory.Of(run).Lines.Take(3).Select(static line => line.Text["shop ".Length..]));
    }

    private static void LoseTheThirdOrder(SimulatedCluster cluster)
    {
        var database = cluster.UsePostgres(schemaSql: Tables);
        var ids = Enumerable.Range(1, 20).ToList();
        cluster.Run("shop", async _ =>
        {
            await using var source = NpgsqlDataSource.Create("Host=db;Username=app");
            foreach (var id in ids)
            {
                await Run(source, "insert into orders values ($1)", id);
                await Run(source, "insert into outbox values ($1)", id);
                await (id == 3 ? Run(source, "delete from orders where id = $1", id) : Task.CompletedTask);
            }
        });
        cluster.RunUntilQuiet();

        cluster.AssertAtLeastOnce(ids, database.Query<int>("table orders"), static id => id);
    }

    private static async Task Run(NpgsqlDataSource source, string sql, int id)
    {
        await using var command = source.CreateCommand(sql);
        command.Parameters.AddWithValue(id);
        await command.ExecuteNonQueryAsync();
    }
}
