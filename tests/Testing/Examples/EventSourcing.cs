using System;
using System.Linq;
using Confluent.Kafka;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Testing.Examples;

/// <summary>
/// Event sourcing: an account turns commands into events, and its balance is the sum of its events.
/// Each event names its command, so a new process replays the events and continues after that command.
/// </summary>
public sealed class EventSourcing
{
    [ClusterProperty(MaxTest = 5)]
    public void The_events_are_those_of_a_run_without_faults(SimulatedCluster cluster, int[] amounts)
    {
        cluster.CreateTopic("events");
        cluster.Run("account", Decide).RestartsAfter<KafkaException>();

        cluster.Produce("commands", amounts);
        cluster.RunUntilQuiet();

        var balance = 0L;
        var expected = amounts.Select((amount, index) => Apply(ref balance, index, amount)).ToList();
        Assert.Equal(expected, cluster.ReadAll<Null, AccountEvent>("events"));
    }

    /// <summary>A withdrawal beyond the balance is refused.</summary>
    private static AccountEvent Apply(ref long balance, long command, int amount)
    {
        var change = balance + amount < 0 ? 0 : amount;
        balance += change;
        return new AccountEvent(command, change);
    }

    private static void Decide(ServiceHost host)
    {
        // The transactional id fences the previous process, whose last event could otherwise arrive late.
        using var producer =
            host.Producer<Null, AccountEvent>(new ProducerConfig { TransactionalId = "account" });
        producer.InitTransactions(TimeSpan.FromMinutes(1));
        var (balance, next) = Replay(host);

        using var commands =
            host.Consumer<Ignore, int>(new ConsumerConfig { GroupId = "unused", EnableAutoCommit = false });
        commands.Assign(new TopicPartitionOffset("commands", 0, next));
        while (true)
        {
            var command = commands.Consume(host.Stopping);
            producer.BeginTransaction();
            producer.Produce(
                "events", new() { Value = Apply(ref balance, command.Offset, command.Message.Value) });
            producer.CommitTransaction();
        }
    }

    private static (long Balance, long NextCommand) Replay(ServiceHost host)
    {
        using var events = host.Consumer<Ignore, AccountEvent>(
            new ConsumerConfig { GroupId = "unused", EnableAutoCommit = false, EnablePartitionEof = true });
        events.Assign(new TopicPartitionOffset("events", 0, Offset.Beginning));
        var (balance, next) = (0L, 0L);
        while (events.Consume(host.Stopping) is { IsPartitionEOF: false, Message.Value: var past })
        {
            (balance, next) = (balance + past.Change, past.Command + 1);
        }
        return (balance, next);
    }
}

public sealed record AccountEvent(long Command, int Change);
