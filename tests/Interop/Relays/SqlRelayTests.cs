using System;
using System.Linq;
using System.Net.Sockets;
using System.Text;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Processes.Relays;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>
/// Real drivers and servers. A line of a script is a statement, its result unless that is "ok", and the
/// failure that the tap asks for.
/// </summary>
public sealed class SqlRelayTests(SqlServers servers) : IClassFixture<SqlServers>
{
    [TheoryWith(Need.Sql)]
    [InlineData("simple")]
    [InlineData("extended")]
    [InlineData("prepared")]
    [InlineData("pipeline")]
    public async Task PostgreSQL_is_in_the_state_that_the_error_implies(string driver) =>
        await Play(await servers.Postgres, driver, """
            insert into t values (<1>) | 40P01 | Error
            insert into t values (<1>)
            insert into t values (<1>) | 23505
            begin
            insert into t values (<2>)
            insert into t values (<3>) | 55P03 | Throttled
            insert into t values (<4>) | 25P02
            commit
            select n from t | 57014 | Error
            select n from t | 1
            begin
            insert into t values (<5>)
            commit | 53200 | Error
            select n from t | 1
            begin isolation level serializable
            insert into t values (<5>)
            commit | 40001 | Error
            begin
            insert into t values (<6>)
            savepoint s
            insert into t values (<7>) | 53200 | Unavailable
            rollback to s
            insert into t values (<8>)
            commit
            select n from t order by n | 1,6,8
            """);

    [TheoryWith(Need.Sql)]
    [InlineData("simple", "; ")]
    [InlineData("pipeline", " & ")]
    public async Task PostgreSQL_skips_the_rest_of_a_batch(string driver, string and) =>
        await Play(await servers.Postgres, driver, $"""
            begin{and}insert into t values (<1>){and}commit | 40P01 | Error
            select n from t | 25P02
            rollback
            select count(*) from t | 0
            """);

    [TheoryWith(Need.Sql)]
    [InlineData("simple")]
    [InlineData("extended")]
    public async Task PostgreSQL_fails_to_serialize_only_at_a_level_that_can(string driver) =>
        await Play(await servers.Postgres, driver, """
            begin isolation level repeatable read
            update t set n = 1 | 40001 | Error
            rollback
            update t set n = 2 | 40P01 | Error
            begin isolation level serializable
            commit
            select n from t | 57014 | Error
            set session characteristics as transaction isolation level repeatable read
            select n from t for update | 40001 | Error
            delete from t | 40P01 | Throttled
            insert into t values (<1>) | 40P01 | Error
            select n from t | 57014 | Error
            """);

    [TheoryWith(Need.Sql)]
    [InlineData("simple")]
    [InlineData("extended")]
    public async Task A_function_can_write_and_still_fail(string driver)
    {
        await Play(await servers.Postgres, driver, """
            create or replace function book(int) returns void as 'insert into t values ($1)' language sql
            """);
        using var tap = new ScriptedRelay(await servers.Postgres) { FailsAfterEffect = true };

        var results = await SqlServers.Run(
            tap, $"{driver} app prefer", ["select count(*) from t where n in (1)", "select book(<1>)"]);

        Assert.Equal("0", results[0]);
        Assert.Matches("57P01|terminating connection", results[1]);
        Assert.Equal(["1"], await SqlServers.Run(tap, $"{driver} app prefer", ["select n from t"]));
    }

    [FactWith(Need.Sql)]
    public async Task A_locking_read_can_fail_although_it_calls_a_pg_function() =>
        await Play(await servers.Postgres, "extended", """
            insert into t values (<1>)
            select n from t where pg_try_advisory_xact_lock(n) for update | 40P01 | Error
            select n from t where pg_try_advisory_xact_lock(n) for update | 1
            """);

    [FactWith(Need.Sql)]
    public async Task A_connection_stays_readable_after_COPY() =>
        await Play(await servers.Postgres, "simple", """
            copy t from stdin | 40P01 | Error
            copy t from stdin
            copy t from stdin | 23505
            delete from t | 40P01 | Error
            select n from t | 7
            """);

    [FactWith(Need.Sql)]
    public async Task MariaDB_is_in_the_state_that_the_error_implies() =>
        await Play(await servers.MariaDb, "pymysql", """
            insert into t values (<1>) | 1213 | Error
            insert into t values (<1>)
            insert into t values (<1>) | 1062
            begin
            insert into t values (<2>)
            insert into t values (<3>) | 1213 | Error
            select n from t | 1
            begin
            insert into t values (<4>)
            commit | 1180 | Unavailable
            select n from t | 1
            begin
            insert into t values (<5>)
            insert into t values (<6>) | 1205 | Throttled
            select max(n) from t | 1317 | Unavailable
            commit
            drop procedure if exists p
            create procedure p() begin select ''; select null; end
            call p()
            delete from t | 1213 | Error
            select n from t where n > <0> order by n | 1,5
            """);

    [TheoryWith(Need.Sql)]
    [InlineData("simple", "insert into t values (<1>)", "57P01|terminating connection")]
    [InlineData("extended", "begin|insert into t values (<1>)|commit", "57P01|terminating connection")]
    [InlineData("pymysql", "insert into t values (<1>)", "1053")]
    [InlineData("pymysql", "set autocommit = 0|insert into t values (<1>)|commit", "1053")]
    public async Task A_commit_can_take_effect_and_still_fail(string driver, string statements, string error)
    {
        var server = await (driver == "pymysql" ? servers.MariaDb : servers.Postgres);
        await Play(server, driver, "select count(*) from t | 0");
        using var tap = new ScriptedRelay(server) { FailsAfterEffect = true };

        var results = await SqlServers.Run(tap, $"{driver} app prefer", statements.Split('|'));

        Assert.Matches(error, results[statements.Count(it => it == '|')]);
        Assert.Equal(["1"], await SqlServers.Run(tap, $"{driver} app prefer", ["select n from t"]));
    }

    /// <summary>Like libmysql, this client sends the types of its parameters only once.</summary>
    [FactWith(Need.Sql)]
    public async Task A_prepared_statement_of_MariaDB_works_after_its_first_execution_has_failed()
    {
        await Play(await servers.MariaDb, "pymysql", "select count(*) from t | 0");
        using var tap = new ScriptedRelay(await servers.MariaDb);
        using var socket = new TcpClient("127.0.0.1", tap.Relay.Address.Port);
        var end = new LinkEnd(socket.GetStream());
        async Task<MySqlPacket> Ask(byte sequence, byte[] payload)
        {
            await end.Send(new MySqlPacket(sequence, payload).ToBytes());
            return await Deadline.Of(MySqlPacket.Read(end));
        }
        await Deadline.Of(MySqlPacket.Read(end));
        await Ask(1, [1, 0x82, 0, 1, 0, 0, 0, 1, 8, .. new byte[23], .. "guest\0\0"u8]);
        var id = (await Ask(0, [22, .. "insert into shop.t values (?)"u8])).Payload[1..5];
        await Deadline.Of(MySqlPacket.Read(end));
        tap.Plan("values (41)", ProxyActionKind.Fail);

        var first = await Ask(0, [23, .. id, 0, 1, 0, 0, 0, 0, 1, 1, 0, 41]);
        var second = await Ask(0, [23, .. id, 0, 1, 0, 0, 0, 0, 0, 42]);

        Assert.Equal(("error 1213", null), (first.Failure, second.Failure));
        Assert.Equal(["42"], await SqlServers.Run(tap, "pymysql app prefer", ["select n from t"]));
    }

    [TheoryWith(Need.Sql)]
    [InlineData("simple app prefer", "select ssl from pg_stat_ssl where pid = pg_backend_pid()", "True")]
    [InlineData("simple app disable", "select ssl from pg_stat_ssl where pid = pg_backend_pid()", "False")]
    [InlineData("simple strict prefer", "select 1", "1")]
    [InlineData("pymysql strict prefer", "select 1", "1")]
    public async Task The_relay_keeps_TLS_to_the_server_and_reads_the_statements(
        string login, string query, string result)
    {
        using var tap =
            new ScriptedRelay(await (login.StartsWith("pymysql") ? servers.MariaDb : servers.Postgres));

        Assert.Equal([result], await SqlServers.Run(tap, login, [query]));
        Assert.Contains(tap.Requests, it => it.Shown.StartsWith(query[..8], StringComparison.Ordinal));
    }

    [FactWith(Need.Sql)]
    public async Task A_client_that_requires_TLS_works_in_the_repeated_run()
    {
        var login = "simple app require";

        // The choice lasts for an address, so this test spells the address differently.
        var server = await servers.Postgres with { Host = "127.0.0.01" };
        using (var first = new ScriptedRelay(server))
        {
            await Assert.ThrowsAsync<InvalidOperationException>(() => SqlServers.Run(first, login, []));
            await Deadline.Until(() => Task.FromResult(first.Relay.HasDeclinedNeededTls), it => it);
        }
        using var second = new ScriptedRelay(server);

        Assert.Equal(["1"], await SqlServers.Run(second, login, ["select 1"]));
        Assert.Equal(ServerProtocol.Encrypted, second.Requests.Last().Protocol);
        Assert.False(second.Relay.HasDeclinedNeededTls);
    }

    [FactWith(Need.Sql)]
    public async Task Turns_and_shapes_are_those_of_released_replay_lines()
    {
        using var tap = new ScriptedRelay(await servers.Postgres);

        await SqlServers.Run(tap, "extended app prefer", ["begin", "select <4> as a", "rollback"]);

        Assert.Equal(["", "", "", "", "begin", "selectasa"], tap.Requests.Take(6).Select(it => it.Shape));
        Assert.DoesNotContain(tap.Requests, it => it.CanFail);
    }

    [Theory]
    [InlineData("/* a; /* b */ */ INSERT INTO t VALUES (';', $x$;$x$, E'\\';'); END -- ;", "Write Commit")]
    [InlineData("with a as (delete from t returning n) select * from a", "Write")]
    [InlineData("select * from t for update skip locked; select 'for update' from t", "Lock Read")]
    [InlineData("select 1; select version(); select * from pg_type; set a = 1", "Other Other Other Other")]
    [InlineData("create function f() begin atomic select 1; delete from t; end", "Other")]
    [InlineData("create function f() begin atomic select 1; end; delete from t", "Other Write")]
    [InlineData("create rule r as on insert to t do (delete from u; delete from v)", "Other")]
    [InlineData("select id from t where pg_try_advisory_xact_lock(id) for update", "Lock")]
    [InlineData("commit prepared 'a'", "Other")]
    public void Statements_are_told_apart(string sql, string effects) => Assert.Equal(
        effects, string.Join(' ', SentSql.Split(sql, ServerProtocol.Postgres).Select(it => it.Effect)));

    [Theory]
    [InlineData("alter user a password 'b'", "alter user a password ...")]
    [InlineData("update t\n  set a = 'à' # why", "update t set a = 'à'")]
    public void A_story_shows_one_line_without_passwords(string sql, string shown)
    {
        var sent = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(sql));

        Assert.Equal(shown, SentSql.Show(SentSql.Split(sent, ServerProtocol.MySql)));
    }

    private static async Task Play(NetworkAddress server, string driver, string script)
    {
        using var tap = new ScriptedRelay(server);
        var steps = $"drop table if exists t\ncreate table t (n int primary key)\n{script}".Split('\n')
            .Select(line => line.Split(" | ")).ToList();
        foreach (var step in steps.Where(it => it.Length == 3))
        {
            var words = step[0].Split(" & ").MaxBy(it => it.Length)!.Replace("<", "").Replace(">", "");
            tap.Plan(words, ProxyActionKind.Fail, Enum.Parse<CallFailure>(step[2]));
        }

        var results = await SqlServers.Run(tap, $"{driver} app prefer", steps.Select(it => it[0]));

        Assert.Equal(steps.Select(it => it.ElementAtOrDefault(1) ?? "ok"), results);
        Assert.All(
            steps.Where(it => it.Length == 3),
            step => Assert.Contains(tap.Results, result => result.EndsWith(step[1])));
    }
}
