using System.Linq;
using Confluent.Kafka;
using StackExchange.Redis;
using Testbed.Testing.Simulation;
using Wallets;

namespace Testbed.Tests.Databases;

/// <summary>A plain test of the worker, which is the same for all its bugs.</summary>
internal sealed class WalletRun(string way, bool hasBug)
{
    public static ClusterScenario Of(string way, bool hasBug, ScenarioSettings settings) =>
        new(typeof(WalletRun), nameof(Each_payment_is_booked))
        {
            ConstructorArguments = [way, hasBug], Settings = settings,
        };

    private void Each_payment_is_booked(SimulatedCluster cluster, Distinct<int> payments)
    {
        var redis = cluster.UseRedis("cache");
        foreach (var name in new[] { "wallets-a", "wallets-b" })
        {
            cluster.RunProgram<WalletWorker>(name, new() { Arguments = [way, $"{hasBug}"] })
                .RestartsAfter<KafkaException>()
                .RestartsAfter<RedisException>()
                .RestartsAfter<RedisTimeoutException>();
        }

        cluster.CreateTopic("payments", partitions: 2);
        cluster.CreateTopic("receipts");
        cluster.Produce("payments", payments, static payment => payment);
        cluster.RunUntilQuiet();

        var wallet = redis.Run("GET", "wallet")?.Split(' ').Select(int.Parse) ?? [];
        var booked = wallet.Concat(cluster.ReadAll<Null, int>("receipts"));
        cluster.AssertAtLeastOnce(payments, booked, static payment => payment);
    }
}
