using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Npgsql;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Servers;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>On a shared server, programs have all rights in their own database, and none outside.</summary>
public sealed class SharedRightsTests
{
    private const string Refused = "unset TESTBED_POSTGRES";

    private const string State = """
        select (select count(*) from pg_replication_slots), datallowconn, datacl, datconnlimit,
          (select array_agg(r order by rolname) from pg_roles r where rolname !~ '^testbed_' or rolcanlogin)
        from pg_database where datname = 'theirs'
        """;

    private const string InitScript = """
        create role readers;
        do $$ begin
          if not exists (select from pg_roles where rolname = 'app') then
            create user app with password 'secret' createdb in role readers;
          end if;
        end $$;
        create database shop;
        grant all privileges on database shop to app;
        alter database shop set timezone to 'Asia/Tokyo';
        alter role app set search_path = sales, public;
        alter user app in database shop set random_page_cost = 1.1;
        grant pg_monitor to app;
        create schema sales authorization app;
        alter default privileges for role postgres in schema public grant select on tables to readers;
        create table t as select generate_series(1, 3) as n;
        alter table t enable row level security;
        create policy odd on t for select to app, readers using (n % 2 = 1);
        create table mine (n int);
        alter table mine owner to app;
        """;

    private const string Dump = """
        SET row_security = off;
        SELECT pg_catalog.set_config('search_path', '', false);
        CREATE EXTENSION IF NOT EXISTS moddatetime WITH SCHEMA public;
        COMMENT ON EXTENSION moddatetime IS 'it''s for times';
        ALTER SCHEMA public OWNER TO postgres;
        CREATE TABLE public.t (n int PRIMARY KEY, parent int REFERENCES public.t);
        ALTER TABLE public.t OWNER TO absent;
        ALTER TABLE public.t DISABLE TRIGGER ALL;
        INSERT INTO public.t VALUES (1, 7);
        ALTER TABLE public.t ENABLE TRIGGER ALL;
        REVOKE ALL ON TABLE public.t FROM postgres;
        GRANT SELECT ON TABLE public.t TO absent;
        CREATE POLICY some_rows ON public.t TO absent USING (false);
        CREATE PUBLICATION changes FOR ALL TABLES WITH (publish = 'insert, update');
        ALTER PUBLICATION changes OWNER TO postgres;
        """;

    [TheoryWith(Need.Postgres)]
    [InlineData("update pg_database set datallowconn = false where datname = 'theirs'", Refused)]
    [InlineData("select pg_drop_replication_slot('standby')", Refused)]
    [InlineData("reset session authorization; set role postgres; select pg_reload_conf()", Refused)]
    [InlineData("do $$ begin execute 'alter ' || 'database theirs connection limit 0'; end $$", Refused)]
    [InlineData("do $$ begin execute 'revoke connect on ' || 'database theirs from public'; end $$", "#0")]
    [InlineData("create extension dblink", Refused)]
    [InlineData("create role a; grant pg_signal_backend to a", Refused)]
    [InlineData("call testbed_as_superuser('alter role staff nologin')", Refused)]
    [InlineData("alter role staff nologin; drop role staff", "#0")]
    public void The_objects_of_the_server_stay_as_they_are(string sql, string words)
    {
        using var lease = Worlds.SharedServers.Rent();
        using var admin = new PostgresLink(lease.Address);
        admin.TryQuery("create database theirs", out _);
        admin.TryQuery("create role staff login; grant connect on database theirs to staff", out _);
        var before = admin.Query(State);

        Assert.Contains(words, Run(lease, "", "select", sql));
        Assert.Contains(words, Run(lease, "", sql, "do 'begin end'"));
        Assert.Contains(words, Run(lease, sql, "select", "do 'begin end'"));
        Assert.Equal(before, admin.Query(State));
    }

    [TheoryWith(Need.Postgres)]
    [InlineData(InitScript, "select n, current_schema from t; show timezone", "1,sales,3,sales,Asia/Tokyo")]
    [InlineData(InitScript, "delete from t", "42501")]
    [InlineData(InitScript, "drop table mine; create schema more; set role readers; table t", "1,3")]
    [InlineData("create user app; create database shop owner app", "create schema mine", "#0")]
    [InlineData("create role a; create table t ()", "set session authorization a; table t", "42501")]
    [InlineData("create table t (owner int)", "alter table t rename owner to a; select a from t", "#0")]
    [InlineData("create user app superuser", "create extension earthdistance cascade", "#0")]
    [InlineData(Dump, "table t; drop publication changes; drop extension moddatetime", "1,7")]
    [InlineData(Dump, "set session_replication_role = replica; insert into t values (2, 8)", "#1")]
    [InlineData(
        Dump,
        "set session_replication_role to replica; reset session_replication_role; insert into t select 2, 8",
        "23503")]
    [InlineData(Dump, "drop schema public cascade; create schema public", "#0")]
    [InlineData("", "do $$ begin execute 'create extension bloom'; end $$", "#0")]
    [InlineData("", "begin; create schema a; create extension \"uuid-ossp\" schema a; commit", "#0")]
    [InlineData(
        "create function f() returns event_trigger language plpgsql as 'begin raise ''no''; end';"
            + "create event trigger e on ddl_command_start when tag in ('CREATE TABLE') execute function f()",
        "create table t ()",
        "P0001")]
    public void A_program_gets_the_result_of_a_private_server(string schema, string sql, string expected)
    {
        using var lease = Worlds.SharedServers.Rent();

        Assert.Equal(expected, Run(null, schema, "select", sql));
        Assert.Equal(expected, Run(lease, schema, "select", sql));
        Assert.Equal(expected, Run(lease, schema, "select", sql));
    }

    [TheoryWith(Need.Postgres)]
    [InlineData("create table t (); alter table t enable row level security", true)]
    [InlineData(InitScript, false)]
    public void A_pass_says_that_a_superuser_has_met_no_policy(string schema, bool isSaid)
    {
        List<string> results = [];
        object[] arguments = [schema, "select", "select from t", results];

        var run = Worlds.Run(typeof(Visitor), nameof(Visitor.Test), arguments);

        Assert.Equal(isSaid,
            run.Journal.Tally.Notes([]).Any(static one => one.Contains("row-level security")));
    }

    private static string Run(ServerLease? shared, string schema, string testSql, string programSql)
    {
        List<string> results = [];
        object[] arguments = [schema, testSql, programSql, results];
        var run = Worlds.Run(typeof(Visitor), nameof(Visitor.Test), arguments, 1, Worlds.AddressOf(shared));
        return run.World.Violation?.Promise.ToString() ?? results.Single();
    }

    private sealed class Visitor(string schema, string testSql, string programSql, List<string> results)
    {
        public async Task Test(SimulatedCluster cluster)
        {
            cluster.UsePostgres("db/shop", schema).Execute(testSql);
            await using var one = new NpgsqlConnection("Host=db;Username=app;Database=shop");
            await one.OpenAsync();
            results.Add(await Sessions.Run(one, programSql));
        }
    }
}
