using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Clients;
using Xunit;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>
/// One dialogue with a cluster, through the real library or the simulated one. It notes everything that a
/// program could see. The topic "t" has one partition, and "m" has three.
/// </summary>
/// <param name="host">The simulated machine; null for the real library.</param>
/// <param name="bootstrap">The address of the real cluster.</param>
internal sealed class Talk(ServiceHost? host, string bootstrap) : IDisposable
{
    public const string Manual = "enable.auto.commit=false";
    public const string NoStore = "enable.auto.offset.store=false";
    public const string Uncommitted = "isolation.level=read_uncommitted";

    public static readonly TimeSpan Long = TimeSpan.FromSeconds(60);
    public static readonly TimeSpan Short = TimeSpan.FromMilliseconds(300);
    public static readonly TopicPartition T0 = new("t", 0);
    public static readonly TopicPartition[] M = [new("m", 0), new("m", 1), new("m", 2)];

    private static readonly string[] ConsumerDefaults =
        ["group.id=g", "auto.offset.reset=earliest", "fetch.wait.max.ms=20", "heartbeat.interval.ms=100"];

    private readonly List<IDisposable> _clients = [];

    public List<string> Lines { get; } = [];

    public TimeProvider Time => host?.Time ?? TimeProvider.System;

    public IAdminClient Admin => field ??= NewAdmin();

    /// <summary>The client whose calls may hang.</summary>
    public IClient? Busy { get; set; }

    /// <summary>True while handlers must not disturb the end of a consumer.</summary>
    public bool IsReleasing { get; set; }

    public string Bootstrap => bootstrap;

    public static Message<string, string> Of(string value, string? key = null) =>
        new() { Key = key!, Value = value };

    public static TopicPartitionOffset At(long offset) => new(T0, offset);

    public IAdminClient NewAdmin(params string[] settings)
    {
        var builder = new AdminClientBuilder(Config(settings));
        return Own((host is null ? builder : builder.On(host.Inner)).Build());
    }

    public IConsumer<string, string> Consumer(params string[] settings) =>
        Consumer<string, string>(null, settings);

    public IConsumer<TKey, TValue> Consumer<TKey, TValue>(
        Action<ConsumerBuilder<TKey, TValue>>? change = null, params string[] settings)
    {
        var config = Config([.. ConsumerDefaults, .. settings]);
        var builder = new ConsumerBuilder<TKey, TValue>(config);
        change?.Invoke(builder);
        return Own((host is null ? builder : builder.On(host.Inner)).Build());
    }

    /// <summary>
    /// A consumer that has been assigned "t" by hand, after this many records were written.
    /// </summary>
    public IConsumer<string, string> Assigned(int records, params string[] settings)
    {
        Fill(records);
        var consumer = Consumer(settings);
        consumer.Assign(T0);
        return consumer;
    }

    /// <summary>A subscribed consumer whose rebalance handlers note their calls.</summary>
    public IConsumer<string, string> Member(string name, string topic, params string[] settings)
    {
        var consumer = Consumer<string, string>(
            builder => builder
                .SetPartitionsAssignedHandler((_, partitions) => Say(name, "assigned", partitions.Count))
                .SetPartitionsRevokedHandler((_, partitions) => Say(name, "revoked", partitions.Count))
                .SetPartitionsLostHandler((_, partitions) => Say(name, "lost", partitions.Count)),
            settings);
        consumer.Subscribe(topic);
        return consumer;
    }

    public IProducer<string, string> Producer(params string[] settings) =>
        Producer<string, string>(null, settings);

    public IProducer<TKey, TValue> Producer<TKey, TValue>(
        Action<ProducerBuilder<TKey, TValue>>? change = null, params string[] settings)
    {
        var config = Config(settings);
        var builder = new ProducerBuilder<TKey, TValue>(config);
        change?.Invoke(builder);
        return Own((host is null ? builder : builder.On(host.Inner)).Build());
    }

    /// <summary>A transactional producer with an open transaction.</summary>
    public IProducer<string, string> Begun(params string[] settings)
    {
        var producer = Producer(["transactional.id=x", .. settings]);
        producer.InitTransactions(Long);
        producer.BeginTransaction();
        return producer;
    }

    /// <summary>Writes the values v0, v1 and so on, with timestamps a second apart.</summary>
    public void Fill(int count, TopicPartition? partition = null)
    {
        var producer = Producer("enable.idempotence=false", "max.in.flight=1");
        for (var index = 0; index < count; index++)
        {
            var message = Of($"v{index}");
            message.Timestamp = Stamp(index);
            producer.Produce(partition ?? T0, message);
        }
        Assert.Equal(0, producer.Flush(Long));
    }

    public static Timestamp Stamp(double second) =>
        new(1_000_000 + (long)(second * 1_000), TimestampType.CreateTime);

    public void Read<TKey, TValue>(IConsumer<TKey, TValue> consumer, int count = 1)
    {
        for (var index = 0; index < count; index++)
        {
            Try(() => consumer.Consume(Long));
        }
    }

    public void ReadNothing(IConsumer<string, string> consumer) => Try(() => consumer.Consume(Short));

    /// <summary>Reads "t" to its end with a new consumer.</summary>
    public void ReadAll(params string[] settings)
    {
        var consumer = Consumer(["group.id=reader", "enable.partition.eof=true", .. settings]);
        consumer.Assign(T0);
        while (consumer.Consume(Long) is { IsPartitionEOF: false } record)
        {
            Say(record);
        }
    }

    public void SayCommitted() => Say(Consumer().Committed([T0], Long));

    /// <summary>Polls the consumers in turn, and ignores their records, until the condition holds.</summary>
    public void PollUntil(Func<bool> condition, params IConsumer<string, string>[] consumers)
    {
        for (var start = Time.GetTimestamp(); !condition(); Sleep(10))
        {
            Assert.True(
                Time.GetElapsedTime(start) < Long, $"still waiting after: {string.Join("; ", Lines)}");
            Array.ForEach(consumers, static consumer => consumer.Consume(10));
        }
    }

    public void Sleep(int ms) => Task.Delay(TimeSpan.FromMilliseconds(ms), Time).GetAwaiter().GetResult();

    public void Say(params object?[] values) => Lines.Add(string.Join(' ', values.Select(Shown.Of)));

    public void Try(Action call) => Try(() =>
    {
        call();
        return "done";
    });

    public void Try<T>(Func<T> call)
    {
        try
        {
            var result = call();
            (result as Task)?.GetAwaiter().GetResult();
            Say(result is Task task ? ResultOf(task) : result);
        }
        catch (Exception error) when (error is not Xunit.Sdk.XunitException)
        {
            Say(error);
        }
    }

    public void Dispose() => Enumerable.Reverse(_clients).ToList().ForEach(Release);

    /// <summary>
    /// Ends a consumer's rebalance and closes it first. Otherwise librdkafka may spin in Dispose for ever.
    /// </summary>
    public void Release(IDisposable client)
    {
        _clients.Remove(client);
        Action[] calls = client is IConsumer<string, string> consumer
            ?
            [
                () => consumer.IncrementalAssign(M[..0]), () => consumer.IncrementalUnassign([]),
                () => consumer.Assign(M[..0]), consumer.Unassign, consumer.Close,
            ]
            : [];
        IsReleasing = true;
        Within(Long / 4, () => Array.ConvertAll([.. calls, client.Dispose], Record.Exception));
        IsReleasing = false;
    }

    /// <summary>Gives up on a call of the real library after a time. The call must not throw.</summary>
    public object? Within(TimeSpan limit, Func<object?> call)
    {
        if (host is not null)
        {
            return call();
        }
        var running = Task.Factory.StartNew(call, TaskCreationOptions.LongRunning);
        if (running.Wait(limit))
        {
            return running.Result;
        }

        // Disposing a client during one of its calls would end the process.
        _clients.Remove(Busy!);
        return "hangs";
    }

    private static object? ResultOf(Task task) =>
        task.GetType().GetProperty("Result")?.GetValue(task) is { } result && Shown.IsKnown(result)
            ? result
            : "done";

    public T Own<T>(T client)
        where T : IDisposable
    {
        _clients.Add(client);
        return client;
    }

    /// <summary>A setting without a value removes the default.</summary>
    private Dictionary<string, string> Config(string[] settings)
    {
        var config =
            new Dictionary<string, string> { ["bootstrap.servers"] = bootstrap, ["log_level"] = "0" };
        foreach (var parts in settings.Select(static setting => setting.Split('=')))
        {
            config[parts[0]] = parts[1];
        }
        return config.Where(static entry => entry.Value.Length > 0).ToDictionary();
    }
}
