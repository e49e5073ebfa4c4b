using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Npgsql;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Servers;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>A server that the user names keeps all data that Testbed did not create.</summary>
public sealed class SharedServerTests
{
    private const string Leftover = "testbed_run_0123456789abcdef";

    [TheoryWith(Need.Postgres)]
    [InlineData("scram-sha-256")]
    [InlineData("md5")]
    public async Task Parallel_runs_leave_the_data_of_the_server_alone(string method)
    {
        using var lease = PostgresLauncher.Rent(null);
        try
        {
            var admin = Prepare(lease.Address, method);
            var shared = $"Host={Path.GetDirectoryName($"{admin.EndPoint}")};Username=owner;Password=pä ss";

            var runs = await Task.WhenAll(new[] { "delete from t", "delete from t", "drop database shop" }
                .Select(sql => Task.Run(() => Run(shared, sql))));

            using var shop = new PostgresLink(admin with { Database = "shop" });
            Assert.Equal(["#3", "#3"], runs[..2]);
            Assert.Contains("sent DROP DATABASE to PostgreSQL, which could change data", runs[2]);
            Assert.Equal("mine", shop.Query("table t").Single()[0]);
            Assert.Equal(
                ["testbed_run_mine"],
                shop.Query("select datname from pg_database where datname ~ 'run'")
                    .Select(static row => row[0]));
            Assert.Contains("cannot be used. 28P01", Run($"{shared}x", "select 1"));
        }
        finally
        {
            lease.Discard();
        }
    }

    [FactWith(Need.Postgres)]
    public void A_server_that_admits_only_its_own_users_gets_advice()
    {
        using var lease = PostgresLauncher.Rent(null);
        Prepare(lease.Address, "md5", users: "owner");

        var words = Run(Worlds.AddressOf(lease)!, "select 1");

        lease.Discard();
        Assert.Contains("samehost scram-sha-256", words);
    }

    /// <summary>Turns a private server into one with a password, a user's data and a killed run's.</summary>
    private static ServerAddress Prepare(ServerAddress server, string method, string users = "all")
    {
        using var admin = new PostgresLink(server with { Database = "template1" });
        admin.TryQuery("create database postgres", out _);
        admin.Query($"set password_encryption = '{method}'");
        admin.Query("create role owner superuser login password 'pä ss'");
        foreach (var name in new[] { "shop", "testbed_run_mine", Leftover })
        {
            admin.Query($"create database {name}");
        }
        using var shop = new PostgresLink(server with { Database = "shop" });
        shop.Query("create table t as select 'mine'");
        File.WriteAllText(
            admin.Query("show hba_file")[0][0]!, $"local all postgres trust\nlocal all {users} {method}\n");
        admin.Query("select pg_reload_conf()");
        return server;
    }

    private static string Run(string shared, string sql)
    {
        List<string> results = [];
        var run = Worlds.Run(typeof(Visitor), nameof(Visitor.Test), [sql, results], sharedServer: shared);
        return run.World.Violation?.Promise.ToString() ?? results.Single();
    }

    private sealed class Visitor(string sql, List<string> results)
    {
        public async Task Test(SimulatedCluster cluster)
        {
            cluster.UsePostgres("db", Sessions.Tables);
            await using var one = new NpgsqlConnection("Host=db;Username=shop");
            await one.OpenAsync();
            results.Add(await Sessions.Run(one, sql));
        }
    }
}
