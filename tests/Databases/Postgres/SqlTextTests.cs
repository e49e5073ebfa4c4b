using System.Linq;
using Testbed.Testing.Simulation.Servers;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>The bridge reads SQL by PostgreSQL's rules, and changes only what reads a real clock.</summary>
public sealed class SqlTextTests
{
    [Theory]
    [InlineData("select 'current_date', 'it''s current_date', \"current_date\", t.current_date")]
    [InlineData(@"select E'\' current_date', 'a\', 'now'")]
    [InlineData("select E'a'\n'\\' current_date'")]
    [InlineData("select $$ current_date $$, $a$ $$ current_date $a$, a$b$ as current_date")]
    [InlineData("select 1 -- current_date\n/* a /* b */ current_date */")]
    [InlineData("update settings set lock_timeout = 5, note = 'now'::text")]
    [InlineData("create function f() returns int language plpython3u as $$ current_date = 1 $$")]
    [InlineData("do $$ begin update t set lock_timeout = 1; raise notice 'localtime'; end $$")]
    [InlineData("select 'unclosed current_date")]
    [InlineData("set lock_timeout = 'soon'")]
    [InlineData("select true current_date, 1 localtime, f(a) current_time, t.a localtime, b current_date")]
    public void Text_stays_as_it_is(string sql) => Assert.Equal(sql, SqlText.Of(sql).Rewritten);

    [Theory]
    [InlineData("select 'é', CURRENT_DATE", "select 'é', \"current_date\"()")]
    [InlineData("select localtime (3)", "select \"localtime\" (3)")]
    [InlineData("SET LOCAL lock_timeout TO '1s'", "SET LOCAL testbed.lock_timeout TO '1s'")]
    [InlineData("do 'select localtime, ''localtime'''", "do 'select \"localtime\"(), ''localtime'''")]
    [InlineData("select date 'today'", "select (\"current_date\"()::date)")]
    [InlineData("select distinct on (f(a)) localtime", "select distinct on (f(a)) \"localtime\"()")]
    [InlineData("select distinct localtime", "select distinct \"localtime\"()")]
    public void A_real_clock_is_replaced(string sql, string expected) =>
        Assert.Equal(expected, SqlText.Of(sql).Rewritten);

    [Theory]
    [InlineData("start transaction; select ';'; end;;", "begin select commit")]
    [InlineData("rollback work to a; release a; abort", "savepoint savepoint rollback")]
    [InlineData("create rule r as on insert to t do (notify a; notify b); commit", "create commit")]
    [InlineData("create procedure p() begin atomic select case when a then 1 end; end; end", "create commit")]
    public void Statements_end_at_their_own_semicolons(string sql, string verbs) =>
        Assert.Equal(verbs, string.Join(' ', SqlText.Of(sql).Statements.Select(static one => one.Verb)));

    [Theory]
    [InlineData("select * from a.\"B\" join c on true for update skip locked", "B c |")]
    [InlineData("select extract(epoch from at), 'delete from x' from t where a is distinct from b", "t |")]
    [InlineData("insert into t select * from u on conflict (id) do update set n = 1", "u | insert into t")]
    [InlineData("with gone as (delete from only t returning *) select * from gone", "| delete from t")]
    [InlineData("select public.mt_upsert_order($1)", "| call mt_upsert_order")]
    [InlineData("select typname from pg_catalog.pg_type", "|")]
    public void The_tables_are_found(string sql, string expected)
    {
        var tables = SqlText.Of(sql).Statements.Single().Tables;

        Assert.Equal(
            expected, $"{string.Join(' ', tables.Reads)} | {string.Join(' ', tables.Writes)}".Trim());
    }

    [Theory]
    [InlineData("drop database shop", "DROP DATABASE")]
    [InlineData("do $$ begin if true then create role a; end if; end $$", "CREATE ROLE")]
    [InlineData("do $$ begin execute format('alter user %I nologin', 'a'); end $$", "ALTER USER")]
    [InlineData("revoke connect on database shop from public", "REVOKE ON DATABASE")]
    [InlineData("grant admins to app", "GRANT ROLE")]
    [InlineData("grant select on all tables in schema public to public", null)]
    [InlineData("alter table t drop role; insert into t values ('drop role a')", null)]
    public void A_change_beyond_the_database_is_noticed(string sql, string? part) =>
        Assert.All(SqlText.Of(sql).Statements, one => Assert.Equal(part, one.ServerWidePart));
}
