using System.Linq;
using Confluent.Kafka;
using Ledger;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>Two instances of an idempotent consumer, on Dapper.</summary>
internal static class LedgerExample
{
    private const string Schema = """
        create table booked_payments (id int primary key);
        create table accounts (id int primary key, cents int not null);
        """;

    public static void Each_payment_is_booked_once(SimulatedCluster cluster, Distinct<int> ids)
    {
        var database = cluster.UsePostgres("db:5432/ledger", Schema);
        cluster.CreateTopic("payments", partitions: 2);
        cluster.RunProgram<LedgerWorker>("ledger-a").RestartsAfter<KafkaException>();
        cluster.RunProgram<LedgerWorker>("ledger-b").RestartsAfter<KafkaException>();

        var payments = ids.Select(id => new Payment(id, Account: id % 3, Cents: 100 + id)).ToList();
        cluster.Produce("payments", payments, payment => payment.Id);
        cluster.RunUntilQuiet();

        var balances = payments.GroupBy(payment => payment.Account, payment => payment.Cents)
            .Select(account => (account.Key, account.Sum()));
        Assert.Equal(balances.Order(), database.Query<(int, int)>("select id, cents from accounts").Order());
    }
}
