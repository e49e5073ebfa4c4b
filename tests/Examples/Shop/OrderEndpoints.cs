using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;

namespace Shop;

internal static class OrderEndpoints
{
    private const int DuplicateKey = 1555;    // SQLITE_CONSTRAINT_PRIMARYKEY

    /// <summary>Stores the order and its message in one transaction.</summary>
    public static async Task<IResult> PlaceAsync(Order order, ShopDatabase shop, CancellationToken aborted)
    {
        shop.Orders.Add(order);
        shop.Outbox.Add(new OutboxMessage("orders", order.Id, JsonSerializer.Serialize(order)));
        try
        {
            await shop.SaveChangesAsync(aborted);
            return Results.Created($"/orders/{order.Id}", order);
        }
        catch (DbUpdateException error)
            when (error.InnerException is SqliteException { SqliteExtendedErrorCode: DuplicateKey })
        {
            var stored = await shop.Orders.AsNoTracking().SingleAsync(one => one.Id == order.Id, aborted);
            return stored == order ? Results.Ok(order) : Results.Conflict();
        }
    }

    public static async Task<IResult> FindAsync(int id, ShopDatabase shop, CancellationToken aborted) =>
        await shop.Orders.FindAsync([id], aborted) is { } order ? Results.Ok(order) : Results.NotFound();
}
