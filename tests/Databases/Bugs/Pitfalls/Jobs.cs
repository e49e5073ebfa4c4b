using System;
using System.Threading.Tasks;
using Npgsql;

namespace Pitfalls;

/// <summary>The work that each instance does on a timer.</summary>
internal sealed class Jobs(bool hasBug, Func<int, Task> sendReceipt)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    public async Task RelayOutbox()
    {
        while (true)
        {
            await Sql.Retry(hasBug ? RelayAboveLastId : RelayAndDelete);
            await Task.Delay(Interval);
        }
    }

    /// <summary>
    /// Only the holder of an advisory lock books the inbox. The bug: the leader works on other connections,
    /// and does not notice that the lock has ended with its connection.
    /// </summary>
    public Task BookAsLeader() => Sql.Retry(async holder =>
    {
        while (await holder.Query("select pg_try_advisory_lock(1)::int") is [[0]])
        {
            await Task.Delay(Interval);
        }
        while (true)
        {
            await (hasBug ? Sql.Retry(BookInbox) : BookInbox(holder));
            await Task.Delay(Interval);
        }
    });

    private static async Task BookInbox(NpgsqlConnection connection)
    {
        foreach (var row in await connection.Query("select payment from inbox where not done order by 1"))
        {
            await connection.InTransaction(async () =>
            {
                await connection.Book(row[0]);
                await connection.Execute("update inbox set done = true where payment = $1", row[0]);
            });
        }
    }

    /// <summary>The bug: a row gets its id before its commit, so a lower id can appear later.</summary>
    private async Task RelayAboveLastId(NpgsqlConnection connection)
    {
        var rows = await connection.Query(
            "select id, payment from outbox where id > (select last_id from relay) order by id");
        foreach (var row in rows)
        {
            await sendReceipt(row[1]);
            await connection.Execute("update relay set last_id = $1 where last_id < $1", row[0]);
        }
    }

    private async Task RelayAndDelete(NpgsqlConnection connection)
    {
        foreach (var row in await connection.Query("select id, payment from outbox order by id"))
        {
            await sendReceipt(row[1]);
            await connection.Execute("delete from outbox where id = $1", row[0]);
        }
    }
}
