using System.Threading;
using System.Threading.Tasks;
using Npgsql;

namespace Billing;

internal sealed class PostgresInvoiceStore(NpgsqlDataSource database) : IInvoiceStore
{
    private const string Upsert = """
        INSERT INTO invoices (id, order_id, cents) VALUES ($1, $2, $3)
        ON CONFLICT (order_id) DO UPDATE SET order_id = excluded.order_id
        RETURNING id, cents
        """;

    public async Task<Invoice> GetOrAddAsync(Invoice invoice, CancellationToken cancellation)
    {
        await using var command = database.CreateCommand(Upsert);
        command.Parameters.AddWithValue(invoice.Id);
        command.Parameters.AddWithValue(invoice.OrderId);
        command.Parameters.AddWithValue(invoice.Cents);
        await using var row = await command.ExecuteReaderAsync(cancellation);
        await row.ReadAsync(cancellation);
        return invoice with { Id = row.GetGuid(0), Cents = row.GetInt32(1) };
    }
}
