using System;
using System.Linq;
using Confluent.Kafka;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Testing.Examples;

/// <summary>Exactly once: a transaction writes each bill together with the offset of its order.</summary>
public sealed class Billing
{
    [ClusterProperty(MaxTest = 5)]
    public void Every_order_is_billed_once(SimulatedCluster cluster, Order[] orders)
    {
        var reading = new ConsumerConfig
        {
            GroupId = "billing",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
        };
        var writing = new ProducerConfig { TransactionalId = "billing" };
        cluster.Run(
            "billing",
            host => Bill(host.Consumer<Ignore, Order>(reading), host.Producer<Null, Bill>(writing)))
            .RestartsAfter<KafkaException>();

        cluster.Produce("orders", orders);
        cluster.RunUntilQuiet();

        Assert.Equal(orders.Select(BillOf), cluster.ReadAll<Null, Bill>("bills"));
    }

    private static Bill BillOf(Order order) => new(order.Customer, order.Count * 250L);

    /// <summary>
    /// Any error ends the process. Its successor aborts the transaction and reads the order again.
    /// </summary>
    private static void Bill(IConsumer<Ignore, Order> orders, IProducer<Null, Bill> bills)
    {
        bills.InitTransactions(TimeSpan.FromMinutes(1));
        orders.Subscribe("orders");
        while (true)
        {
            var order = orders.Consume();
            bills.BeginTransaction();
            bills.Produce("bills", new Message<Null, Bill> { Value = BillOf(order.Message.Value) });
            bills.SendOffsetsToTransaction(
                [new TopicPartitionOffset(order.TopicPartition, order.Offset + 1)],
                orders.ConsumerGroupMetadata,
                TimeSpan.FromMinutes(1));
            bills.CommitTransaction();
        }
    }
}

public sealed record Order(byte Customer, byte Count);

public sealed record Bill(byte Customer, long Cents);
