using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace Ordering;

internal static class OrderEndpoint
{
    /// <summary>Stores the order and its message in one transaction.</summary>
    public static async Task<IResult> PlaceAsync(
        Order order, OrderDatabase database, CancellationToken aborted)
    {
        database.AddRange(order, new OutboxMessage(order.Id, JsonSerializer.Serialize(order)));
        try
        {
            await database.SaveChangesAsync(aborted);
            return Results.Created();
        }
        catch (DbUpdateException error)
            when (error.InnerException is PostgresException { SqlState: PostgresErrorCodes.UniqueViolation })
        {
            var isRepeated = await database.Orders
                .AnyAsync(one => one.Id == order.Id && one.Count == order.Count, aborted);
            return isRepeated ? Results.Ok() : Results.Conflict();
        }
    }
}
