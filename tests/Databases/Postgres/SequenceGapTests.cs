using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using Npgsql;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;
using Testbed.Testing.Simulation.Search;
using Testbed.Testing.Simulation.Servers;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>The expected values are those of PostgreSQL 15 after an immediate and a fast shutdown.</summary>
public sealed class SequenceGapTests
{
    private const string At = "101,after,server-commit,insert%20into%20t";
    private const string AfterCrash = "34 43 -166 1 1 67 34";
    private const string AfterShutdown = "4 11 -16 4 1 41 2";

    [TheoryWith(Need.Postgres)]
    [InlineData($"restart,{At},1,2000", false, AfterCrash)]
    [InlineData($"restart,{At},1,2000", true, AfterCrash)]
    [InlineData($"drop-connections,{At},1,0", false, AfterShutdown)]
    public void Only_a_crash_skips_the_logged_values(string fault, bool isShared, string expected)
    {
        List<string> seen = [];
        using var lease = isShared ? Worlds.SharedServers.Rent() : null;
        var scenario =
            new ClusterScenario(typeof(Drawer), nameof(Drawer.Test)) { ConstructorArguments = [seen] };

        var run = Trial.Of(
            scenario,
            ScenarioCase.Parse($"1:1:t::5:l:d8000:{fault}"),
            one => BridgedServers.Of(one.Parts).Variable = _ => Worlds.AddressOf(lease)).Run;

        Assert.Null(run.World.Violation);
        Assert.Equal([expected], seen);
        var story = string.Join('\n', ScenarioStory.Of(run).Lines);
        Assert.Equal(expected == AfterCrash, story.Contains("skipped the values 41 to 66 of busy"));
    }

    private sealed class Drawer(List<string> seen)
    {
        private const string Four = "nextval('plain'), nextval('cached'), nextval('down'), nextval('ring')";

        public void Test(SimulatedCluster cluster)
        {
            var database = cluster.UsePostgres(schemaSql: """
                create sequence plain; create sequence cached cache 10; create sequence down increment -5;
                create sequence ring maxvalue 20 cycle; create sequence unused; create sequence busy;
                create table t (id int generated always as identity)
                """);
            cluster.Run("shop", static async _ =>
            {
                await using var one = new NpgsqlConnection("Host=db;Username=shop;Pooling=false");
                await one.OpenAsync();
                await Sessions.Run(one, $"select {Four} from generate_series(1, 3)");
                await Sessions.Run(one, "select nextval('busy') from generate_series(1, 40)");
                await Sessions.Run(one, "insert into t default values");
                await Task.Delay(TimeSpan.FromHours(1));
            });
            cluster.RunFor(TimeSpan.FromSeconds(10));
            seen.AddRange(database.Query<string>(
                $"select concat_ws(' ', {Four}, nextval('unused'), nextval('busy'), nextval('t_id_seq'))"));
        }
    }
}
