using System;
using System.Threading;
using System.Threading.Tasks;

namespace Billing;

public interface IInvoiceStore
{
    /// <summary>Stores an invoice unless the order has one. Returns the order's invoice.</summary>
    Task<Invoice> GetOrAddAsync(Invoice invoice, CancellationToken cancellation);
}

public sealed record Invoice(Guid Id, int OrderId, int Cents);
