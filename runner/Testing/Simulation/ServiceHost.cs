using System;
using System.Collections.Generic;
using System.Threading;
using Confluent.Kafka;
using Microsoft.Extensions.Logging;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Clients;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Gives one start of a service its Kafka clients, its clock and its log. The clients have the interfaces and
/// settings of Confluent.Kafka, and ignore bootstrap.servers and the security settings.
/// </summary>
public sealed class ServiceHost
{
    internal ServiceHost(ProcessHost inner)
    {
        Inner = inner;
        Loggers = new ServiceLoggers(inner);
    }

    /// <summary>The name that the test gave the service.</summary>
    public string Name => Process.Name;

    /// <summary>The virtual time of the service's machine. Faults may set its wall clock wrong.</summary>
    public TimeProvider Time => Inner.Time;

    /// <summary>Random numbers that depend only on the seed.</summary>
    public Random Random => Inner.Random;

    /// <summary>
    /// Cancelled by <see cref="SimulatedService.Stop"/>, and by a deployment, but not by a kill.
    /// </summary>
    public CancellationToken Stopping => Process.Stopping;

    /// <summary>Creates loggers that write to <see cref="Log"/>.</summary>
    public ILoggerFactory Loggers { get; }

    internal ProcessHost Inner { get; }

    internal ServiceProcess Process => Inner.Process;

    /// <summary>Adds a line to the report of a failure and to the timeline of `testbed sim show`.</summary>
    public void Log(string line) => Inner.Log(line);

    /// <summary>Blocks for a span of virtual time. Use it instead of Thread.Sleep.</summary>
    public void Sleep(TimeSpan time) => Inner.Sleep(time);

    /// <summary>
    /// Creates a consumer. Types without a deserializer in Confluent.Kafka are read as JSON.
    /// </summary>
    public IConsumer<TKey, TValue> Consumer<TKey, TValue>(IEnumerable<KeyValuePair<string, string>> config) =>
        ConsumerBuilder<TKey, TValue>(config).Build();

    /// <summary>
    /// Creates a producer. Types without a serializer in Confluent.Kafka are written as JSON.
    /// </summary>
    public IProducer<TKey, TValue> Producer<TKey, TValue>(IEnumerable<KeyValuePair<string, string>> config) =>
        ProducerBuilder<TKey, TValue>(config).Build();

    public IAdminClient AdminClient(IEnumerable<KeyValuePair<string, string>> config) =>
        AdminClientBuilder(config).Build();

    /// <summary>
    /// Returns a builder for handlers and deserializers, which builds a simulated consumer.
    /// </summary>
    public ConsumerBuilder<TKey, TValue> ConsumerBuilder<TKey, TValue>(
        IEnumerable<KeyValuePair<string, string>> config) =>
        new SimulatedConsumerBuilder<TKey, TValue>(Inner, config);

    /// <summary>Returns a builder for handlers and serializers, which builds a simulated producer.</summary>
    public ProducerBuilder<TKey, TValue> ProducerBuilder<TKey, TValue>(
        IEnumerable<KeyValuePair<string, string>> config) =>
        new SimulatedProducerBuilder<TKey, TValue>(Inner, config);

    public AdminClientBuilder AdminClientBuilder(IEnumerable<KeyValuePair<string, string>> config) =>
        new SimulatedAdminBuilder(Inner, config);
}
