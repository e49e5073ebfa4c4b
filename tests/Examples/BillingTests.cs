using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Billing;
using Microsoft.Extensions.DependencyInjection;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Examples;

/// <summary>A Generic Host worker, with a fake in the place of PostgreSQL.</summary>
public sealed class BillingTests
{
    [ClusterProperty(MaxTest = 15)]
    public void Each_order_gets_one_invoice(SimulatedCluster cluster, Distinct<int> ids)
    {
        var store = new FakeInvoiceStore();
        cluster.RunProgram<BillingWorker>("billing", new()
        {
            Settings = { ["Billing:CentsPerItem"] = "100" },
            ConfigureServices = services => services.AddSingleton<IInvoiceStore>(store),
        });

        cluster.CreateTopic("invoices");
        cluster.Produce("orders", ids.Select(id => new Order(id, Count: 2)));
        cluster.RunUntilQuiet();

        // An invoice may be published again, but only unchanged.
        var invoices = cluster.ReadAll<int, Invoice>("invoices").Distinct().ToList();
        Assert.Equal(ids, invoices.Select(invoice => invoice.OrderId));
        Assert.All(invoices, invoice => Assert.Equal(200, invoice.Cents));
    }

    private sealed class FakeInvoiceStore : IInvoiceStore
    {
        private readonly Dictionary<int, Invoice> _byOrder = [];

        public async Task<Invoice> GetOrAddAsync(Invoice invoice, CancellationToken cancellation)
        {
            var order = invoice.OrderId;
            await FakeCall.RunAsync(
                "invoices", $"stored the invoice of {order}", () => _byOrder.TryAdd(order, invoice));
            return _byOrder[order];
        }
    }
}
