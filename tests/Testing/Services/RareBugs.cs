using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Testing.Services;

/// <summary>Services with a bug that one order meets, and only between two calls.</summary>
internal sealed class RareBugs(bool hasBug = true)
{
    public const int Rare = 17;

    private bool _commitsByItself;

    public void Commit_before_the_dead_letter(SimulatedCluster cluster, Distinct<int> orders) =>
        CheckNothingIsLost(cluster, orders, async (order, send, commit) =>
        {
            if (order == Rare && hasBug)
            {
                commit();
            }
            await send(order == Rare ? "rejected" : "bills");
            commit();
        });

    public void Commit_first_for_one_order(SimulatedCluster cluster, Distinct<int> orders) =>
        CheckNothingIsLost(cluster, orders, async (order, send, commit) =>
        {
            if (order == Rare && hasBug)
            {
                commit();
                await send("bills");
                return;
            }
            await send("bills");
            commit();
        });

    public void Missing_await_for_one_order(SimulatedCluster cluster, Distinct<int> orders) =>
        CheckNothingIsLost(cluster, orders, async (order, send, commit) =>
        {
            var sending = send("bills");
            await (order == Rare && hasBug ? Task.CompletedTask : sending);
            commit();
        });

    /// <summary>The record is lost only if it is still unsent at the next automatic commit.</summary>
    public void Missing_await_before_an_auto_commit(SimulatedCluster cluster, Distinct<int> orders)
    {
        _commitsByItself = true;
        Missing_await_for_one_order(cluster, orders);
    }

    public void Missing_await_of_a_database_call(SimulatedCluster cluster, Distinct<int> orders)
    {
        var saved = new SortedSet<int>();
        Run(cluster, orders, async (order, _, commit) =>
        {
            var saving = FakeCall.RunAsync("database", $"saved order {order}", () => saved.Add(order));
            await (order == Rare && hasBug ? Task.CompletedTask : saving);
            commit();
        });
        Assert.Equal(orders, saved);
    }

    /// <summary>One order is paid and marked as paid in two transactions of the database.</summary>
    public void Two_transactions_for_one_order(SimulatedCluster cluster, Distinct<int> orders)
    {
        var (payments, paid) = (new List<int>(), new HashSet<int>());
        Run(cluster, orders, (order, _, commit) =>
        {
            if (order == Rare && hasBug && !paid.Contains(order))
            {
                FakeCall.Run("database", $"paid order {order}", () => payments.Add(order));
                FakeCall.Run("database", $"marked order {order}", () => paid.Add(order));
            }
            else
            {
                FakeCall.Run(
                    "database", $"settled order {order}",
                    () => payments.AddRange(paid.Add(order) ? [order] : []));
            }
            commit();
            return Task.CompletedTask;
        });
        Assert.Equal(orders, payments);
    }

    private void CheckNothingIsLost(SimulatedCluster cluster, Distinct<int> orders, Handler handle)
    {
        Run(cluster, orders, handle);
        var answers = cluster.ReadAll<Null, int>("bills").Union(cluster.ReadAll<Null, int>("rejected"));
        Assert.Equal(orders, answers.Order());
    }

    private void Run(SimulatedCluster cluster, Distinct<int> orders, Handler handle)
    {
        cluster.Run("billing", async host =>
        {
            using var consumer = host.Consumer<Ignore, int>(new ConsumerConfig
            {
                GroupId = "billing", AutoOffsetReset = AutoOffsetReset.Earliest,
                EnableAutoCommit = _commitsByItself, EnableAutoOffsetStore = false,
            });
            using var producer = host.Producer<Null, int>([]);
            consumer.Subscribe("orders");
            while (consumer.Consume() is { Message.Value: var order } record)
            {
                await handle(
                    order,
                    topic => producer.ProduceAsync(topic, new() { Value = order }),
                    _commitsByItself ? () => consumer.StoreOffset(record) : () => consumer.Commit(record));
            }
        }).RestartsAfter<KafkaException>();
        cluster.Produce("orders", orders);
        cluster.RunUntilQuiet();
    }

    private delegate Task Handler(int order, Func<string, Task> send, Action commit);
}
