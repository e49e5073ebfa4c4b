using System.Threading.Tasks;
using Npgsql;
using static Testbed.Tests.Databases.Sessions;

namespace Testbed.Tests.Databases;

/// <summary>Uses of locks and timeouts. Each returns what it has seen; see <see cref="Worlds"/>.</summary>
internal static class LockHabits
{
    public static async Task<string> FirstWaiterFindsTheDeadlock(string connection)
    {
        await using var s = await Open(connection);
        await Run(s.A, "begin;" + Bump(1));
        await Run(s.B, "begin; set deadlock_timeout = '1min';" + Bump(2));
        var first = await s.Block(s.A, Bump(2));
        return $"{await Run(s.B, Bump(1))} {await first}";
    }

    public static async Task<string> LateWaiterFindsTheDeadlock(string connection)
    {
        await using var s = await Open(connection);
        await Run(s.A, "begin;" + Bump(1));
        await Run(s.B, "begin;" + Bump(2));
        var first = await s.Block(s.A, Bump(2));
        await Task.Delay(2_000);
        return $"{await Run(s.B, Bump(1))} {await first}";
    }

    public static async Task<string> Timeouts(string connection)
    {
        await using var s = await Open(connection);
        await Run(s.A, "begin;" + Bump(1));
        return string.Join(
            ' ',
            await Run(s.B, "set lock_timeout = '200ms';" + Bump(1)),
            await Run(s.B, "show lock_timeout"),
            await Run(s.B, "begin; select set_config('statement_timeout', '1000', true)"),
            await Run(s.B, Bump(1)),
            await Run(s.B, "rollback; select current_setting('statement_timeout')"),
            await Run(s.B, "set lock_timeout = 'soon'"),
            await Run(s.B, "select n from t where id = 1 for update nowait"),
            await Run(s.B, Bump(1), timeoutSeconds: 1),
            await Run(s.B, "select id from t order by id for update skip locked"));
    }

    public static async Task<string> TimeoutsOfTheConnectionStringAndTheDatabase(string connection)
    {
        await using var s = await Open(connection);
        await Run(s.A, "alter database direct set statement_timeout = '1s'");
        await Run(s.A, "begin;" + Bump(1));
        connection += ";Pooling=false";
        await using var plain = new NpgsqlConnection(connection);
        await using var hasty = new NpgsqlConnection($"{connection};Options=-c lock_timeout=100");
        await plain.OpenAsync();
        await hasty.OpenAsync();
        return $"{await Run(plain, Bump(1))} {await Run(hasty, Bump(1))}";
    }

    public static async Task<string> AnIdleTransactionIsEnded(string connection)
    {
        await using var s = await Open(connection);
        await Run(s.A, "set idle_in_transaction_session_timeout = '1s'");
        await Run(s.A, "begin;" + Bump(1));
        var afterWait = await Run(s.B, Bump(1) + "select n from t where id = 1");
        return $"{afterWait} {await Run(s.A, "commit") != "#0"}";
    }

    public static async Task<string> WaitersLeaveNoGapInASequence(string connection)
    {
        await using var s = await Open(connection);
        await Run(s.A, "begin;" + Bump(1) + Bump(2));
        var second = await s.Block(s.B, "insert into log (who) values (2);" + Bump(1));
        await Run(s.C, "begin");
        var third = await s.Block(s.C, "insert into log (who) values (3);" + Bump(2));
        await Run(s.A, "select 1");
        await Run(s.A, "commit");
        return $"{await second} {await third} {await Run(s.C, "commit; select * from log order by id")}";
    }

    public static async Task<string> AnAdvisoryLockPassesInOrder(string connection)
    {
        const string Lock = "select 'got' from (select pg_advisory_lock(7)) as one";
        await using var s = await Open(connection);
        await Run(s.A, Lock);
        var second = await s.Block(s.B, Lock);
        var third = await s.Block(s.C, "select pg_advisory_lock(7)::text || 'got'");
        var holder =
            await Run(s.Observer, "select pid from pg_locks where locktype = 'advisory' and granted");
        var isOfFirst = holder == $"{s.A.ProcessID}";
        await Run(s.Observer, $"select pg_terminate_backend({holder})");
        var whileSecondHolds = $"{await second} {third.IsCompleted}";
        await Run(s.B, "select pg_advisory_unlock(7)");
        return $"{isOfFirst} {whileSecondHolds} {await third} "
            + $"{await Run(s.C, "select pg_advisory_unlock(7)")} "
            + await Run(s.B, "select pg_try_advisory_lock(7)");
    }

    public static async Task<string> AnErrorBesideAWaiterFreesTheLocks(string connection)
    {
        await using var s = await Open(connection);
        await Run(s.A, "begin;" + Bump(1));
        var waiter = await s.Block(s.B, Bump(1));
        return $"{await Run(s.A, "insert into t values (2, 0)")} {await waiter} {await Run(s.A, "select 1")}";
    }

    public static async Task<string> ASecondWaiterKeepsItsSnapshot(string connection)
    {
        await using var s = await Open(connection);
        await Run(s.A, "begin;" + Bump(1) + Bump(2));
        var second = await s.Block(s.B, "select from t where id = 1 for update");
        var third = await s.Block(s.C, "update t set n = (select sum(n) from t) where id = 2 returning n");
        await Run(s.A, "commit");
        await second;
        return await third;
    }

    public static async Task<string> ACommitWaitsForADeferredKey(string connection)
    {
        await using var s = await Open(connection);
        await Run(s.A, "create table once (id int unique deferrable initially deferred)");
        await Run(s.A, "begin; insert into once values (1)");
        await Run(s.B, "begin; insert into once values (1)");
        var commit = await s.Block(s.B, "commit");
        return $"{await Run(s.A, "rollback")} {await commit} {await Run(s.A, "select count(*) from once")}";
    }
}
