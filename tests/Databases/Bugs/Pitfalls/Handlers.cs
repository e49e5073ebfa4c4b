using System;
using System.Threading.Tasks;

namespace Pitfalls;

/// <summary>The ways to handle one record.</summary>
internal sealed class Handlers(bool hasBug)
{
    public static Task BookWithOutbox(int payment) => Sql.RetryTransaction(async connection =>
    {
        if (await connection.TryMark(payment))
        {
            await connection.Book(payment);
            await connection.Execute("insert into outbox (payment) values ($1)", payment);
        }
    });

    public static Task Enqueue(int payment) => Sql.Retry(connection => connection.TryMark(payment));

    /// <summary>The bug: another instance can change the balance between the read and the write.</summary>
    public Task LostUpdate(int payment) => Sql.RetryTransaction(async connection =>
    {
        if (await connection.TryMark(payment))
        {
            var (account, locking) = (Sql.AccountOf(payment), hasBug ? "" : " for update");
            var rows = await connection.Query($"select cents from accounts where id = $1{locking}", account);
            await connection.Execute(
                "update accounts set cents = $1 where id = $2", rows[0][0] + payment, account);
            await connection.Execute("insert into bookings (payment) values ($1)", payment);
        }
    });

    /// <summary>
    /// The bug: no unique key supports the check. After a rebalance, two instances can both find no booking.
    /// </summary>
    public Task CheckThenInsert(int payment) => Sql.RetryTransaction(async connection =>
    {
        var isNew = hasBug
            ? await connection.Query("select id from bookings where payment = $1", payment) is []
            : await connection.TryMark(payment);
        if (isNew)
        {
            await connection.Book(payment);
        }
    });

    /// <summary>
    /// A claim fences off other instances. The bug: the retry assumes that an error means a rollback, but the
    /// response to a successful COMMIT can be lost too.
    /// </summary>
    public async Task RetriedCommit(int payment)
    {
        var claim = Guid.NewGuid();
        await Sql.Retry(connection => connection.Execute(
            """
            insert into inbox (payment, claim) values ($1, $2)
            on conflict (payment) do update set claim = $2 where not inbox.done
            """,
            payment,
            claim));
        await Sql.RetryTransaction(async connection =>
        {
            var once = hasBug ? "" : " and not done";
            var finish = $"update inbox set done = true where payment = $1 and claim = $2{once}";
            if (await connection.Execute(finish, payment, claim) == 1)
            {
                await connection.Book(payment);
            }
        });
    }

    /// <summary>The bug: the mark commits before the booking, and stays if the booking fails.</summary>
    public Task SeparateMark(int payment) => Sql.Retry(async connection =>
    {
        if (hasBug && !await connection.TryMark(payment))
        {
            return;
        }
        await connection.InTransaction(async () =>
        {
            if (hasBug || await connection.TryMark(payment))
            {
                await connection.Book(payment);
            }
        });
    });
}
