using System;
using System.Collections.Generic;
using System.Data;
using System.Linq;
using System.Net.Sockets;
using System.Threading.Tasks;
using Npgsql;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;
using Testbed.Testing.Simulation.Search;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>Each fault at a call to PostgreSQL shows to Npgsql as the real event does.</summary>
public sealed class AimedFaultTests
{
    private const string AtCommit = "101,before,server-commit,update%20t,1";
    private const string AtUpdate = "101,before,server-command,update%20t,1";

    [TheoryWith(Need.Postgres)]
    [InlineData($"fail,{AtUpdate},0", "0 53100, then 0")]
    [InlineData($"fail,{AtUpdate},0,0,throttled", "0 57014 #0, then 0")]
    [InlineData($"fail,{AtUpdate},0,0,unavailable", "0 57P01, then 0")]
    [InlineData($"fail,{AtUpdate},0,0,timed-out", "0 TimeoutException #0, then 0")]
    [InlineData($"fail,{AtCommit},0", "0 #1 53100, then 0")]
    [InlineData($"fail,{AtCommit},0,0,refused", "0 #1 IOException, then 0")]
    [InlineData($"lose-response,{AtCommit},0", "0 #1 IOException, then 1")]
    [InlineData($"slow,{AtUpdate},20000", "0 #1 #0, then 1")]
    [InlineData($"slow,{AtCommit},40000", "0 #1 TimeoutException, then 1")]
    [InlineData($"drop-connections,{AtCommit},0", "0 #1 57P01, then 0")]
    [InlineData($"restart,{AtCommit},5000", "0 #1 57P01 ConnectionRefused, then 0")]
    [InlineData($"outage,{AtCommit},5000,0,unavailable", "0 #1 57P01 57P03, then 0")]
    [InlineData($"outage,{AtCommit},5000,0,throttled", "0 #1 57P01 53300, then 0")]
    [InlineData($"kill,{AtCommit},1000", "0 #1 0 #1 #0, then 1")]
    public void The_client_sees_the_fault(string fault, string expected)
    {
        var (seen, _) = Replay(fault, instances: 1);

        Assert.Equal(expected, seen);
    }

    [TheoryWith(Need.Postgres)]
    [InlineData("hold", "the request was held on its way when shop-0 updated t")]
    [InlineData("suspend", "shop-0 froze just before it updated t")]
    public void A_held_write_overwrites_that_of_its_rival(string effect, string words)
    {
        var (seen, run) = Replay($"{effect},{AtUpdate},25000", instances: 2);

        var story = ScenarioStory.Of(run).Lines.Select(static line => line.Text).ToList();
        Assert.Equal("0 0 #1 #0 #1 #0, then 1", seen);
        Assert.Contains(words, story);
        Assert.Contains("shop-1 read t (1): got one row", story);
        Assert.Contains("shop-1 committed its update of t", story);
        var lastCall = run.Journal.Entries.Last(static one => one.Action is not null);
        Assert.InRange(TimeSpan.FromTicks(lastCall.Time.Ticks).TotalSeconds, 5, 15);
    }

    [FactWith(Need.Postgres)]
    public void A_service_may_end_when_a_frozen_one_keeps_its_lock()
    {
        var scenario = new ClusterScenario(GetType(), nameof(TwoWriters));

        var run = Trial.Of(scenario, ScenarioCase.Parse($"1:2:t::5:l:d8000:freeze,{AtCommit},50000")).Run;

        Assert.Null(run.World.Violation);
        Assert.Equal([("second", nameof(NpgsqlException))], run.Journal.Tally.Endings);
    }

    [FactWith(Need.Postgres)]
    public void A_listener_notices_only_some_dropped_connections()
    {
        var scenario =
            new ClusterScenario(typeof(Listener), nameof(Listener.Test)) { ConstructorArguments = [""] };

        var notices = Enumerable.Range(1, 6)
            .Select(seed => ScenarioCase.Parse($"{seed}:1:t::5:l:d8000:drop-connections,{AtCommit},0"))
            .Select(one => Trial.Of(scenario, one).Run.Lines.Any(static line => line.Contains("noticed")));

        Assert.Equal([false, true], notices.Distinct().Order());
    }

    [TheoryWith(Need.Postgres)]
    [InlineData("timed-out", "", false)]
    [InlineData("timed-out", "Keepalive=60", true)]
    [InlineData("timed-out", "Tcp Keepalive=true", true)]
    [InlineData("unavailable", "", true)]
    public void Only_a_keepalive_notices_a_vanished_host(string how, string option, bool notices)
    {
        var scenario =
            new ClusterScenario(typeof(Listener), nameof(Listener.Test)) { ConstructorArguments = [option] };

        var run =
            Trial.Of(scenario, ScenarioCase.Parse($"1:1:t::5:l:d8000:outage,{AtCommit},3000,0,{how}")).Run;

        Assert.Null(run.World.Violation);
        Assert.Equal(notices, run.Lines.Any(static line => line.Contains("noticed")));
    }

    private static void TwoWriters(SimulatedCluster cluster)
    {
        cluster.UsePostgres(schemaSql: Sessions.Tables);
        cluster.Run("first", static _ => Write(TimeSpan.Zero));
        cluster.Run("second", static _ => Write(TimeSpan.FromSeconds(5)));
        cluster.RunFor(TimeSpan.FromSeconds(90));

        static async Task Write(TimeSpan delay)
        {
            await Task.Delay(delay);
            await using var one = new NpgsqlConnection("Host=db;Username=shop;Pooling=false");
            await one.OpenAsync();
            await using var transaction = await one.BeginTransactionAsync();
            await using var update = new NpgsqlCommand(Sessions.Bump(1), one);
            await update.ExecuteNonQueryAsync();
            await transaction.CommitAsync();
        }
    }

    private static (string Seen, ScenarioRun Run) Replay(string fault, int instances)
    {
        List<string> seen = [];
        var scenario = new ClusterScenario(typeof(Counter), nameof(Counter.Test))
        {
            ConstructorArguments = [seen, instances],
        };
        var run = Trial.Of(scenario, ScenarioCase.Parse($"1:{instances}:t::5:l:d8000:{fault}")).Run;
        Assert.Null(run.World.Violation);
        Assert.Single(run.Aimed.Hits);
        return ($"{string.Join(' ', seen[..^1])}, then {seen[^1]}", run);
    }

    private sealed class Listener(string option)
    {
        public void Test(SimulatedCluster cluster)
        {
            cluster.UsePostgres(schemaSql: Sessions.Tables);
            cluster.Run("shop", async host =>
            {
                await using var source = NpgsqlDataSource.Create($"Host=db;Username=shop;{option}");
                await using var listener = await source.OpenConnectionAsync();
                await using var writer = await source.OpenConnectionAsync();
                await Sessions.Run(listener, "listen work");
                await Sessions.Run(writer, Sessions.Bump(1));
                await Assert.ThrowsAnyAsync<NpgsqlException>(() => listener.WaitAsync());
                host.Log("noticed");
                await Task.Delay(TimeSpan.FromHours(1));
            });
            cluster.RunUntilQuiet();
        }
    }

    /// <summary>
    /// Each instance reads a number and writes the next, the second one five seconds later.
    /// </summary>
    private sealed class Counter(List<string> seen, int instances)
    {
        private const int TimeoutSeconds = 30;

        public void Test(SimulatedCluster cluster)
        {
            var database = cluster.UsePostgres(schemaSql: Sessions.Tables);
            foreach (var index in Enumerable.Range(0, instances))
            {
                cluster.Run($"shop-{index}", _ => Count(TimeSpan.FromSeconds(5 * index)));
            }
            cluster.RunFor(TimeSpan.FromSeconds(60));
            seen.Add($"{database.Query<int>("select n from t where id = 1")[0]}");
        }

        private async Task Count(TimeSpan delay)
        {
            await Task.Delay(delay);
            await using var source = NpgsqlDataSource.Create("Host=db;Username=shop");
            await using var one = await source.OpenConnectionAsync();
            await Sessions.Run(one, "begin");
            var read = await Sessions.Run(one, "select n from t where id = 1");
            seen.Add(read);
            seen.Add(await Sessions.Run(one, $"update t set n = {read} + 1 where id = 1", TimeoutSeconds));
            if (one.State == ConnectionState.Open)
            {
                seen.Add(await Sessions.Run(one, "commit", TimeoutSeconds));
            }
            var reconnected = await Record.ExceptionAsync(() => source.OpenConnectionAsync().AsTask());
            if (reconnected is NpgsqlException error)
            {
                seen.Add(error.SqlState ?? $"{((SocketException)error.InnerException!).SocketErrorCode}");
            }
            await Task.Delay(TimeSpan.FromHours(1));
        }
    }
}
