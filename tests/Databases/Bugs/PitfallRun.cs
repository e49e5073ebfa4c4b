using System.Linq;
using Confluent.Kafka;
using Pitfalls;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>A plain test of two instances of the worker, which is the same for all its bugs.</summary>
internal sealed class PitfallRun(string way, bool hasBug)
{
    public static ClusterScenario Of(string way, bool hasBug, ScenarioSettings settings) =>
        new(typeof(PitfallRun), nameof(Each_payment_is_booked_once))
        {
            ConstructorArguments = [way, hasBug], Settings = settings,
        };

    private void Each_payment_is_booked_once(SimulatedCluster cluster, Distinct<int> payments)
    {
        var database = cluster.UsePostgres("db:5432/payments", PaymentWorker.Schema);
        var options = new ProgramOptions { Arguments = [way, $"{hasBug}"] };
        cluster.CreateTopic("payments", partitions: 2);
        cluster.CreateTopic("receipts");
        cluster.RunProgram<PaymentWorker>("worker-a", options).RestartsAfter<KafkaException>();
        cluster.RunProgram<PaymentWorker>("worker-b", options).RestartsAfter<KafkaException>();

        cluster.Produce("payments", payments, payment => payment);
        cluster.RunUntilQuiet();

        cluster.AssertExactlyOnce(payments, database.Query<int>("select payment from bookings"), one => one);
        cluster.AssertAtLeastOnce(payments, cluster.ReadAll<Null, int>("receipts"), one => one);
        var cents = database.Query<int>("select cents from accounts").Sum();
        Assert.True(cents == payments.Sum(), $"The accounts have {cents} of {payments.Sum()} cents.");
    }
}
