using System;
using System.Collections.Generic;
using Confluent.Kafka;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>Builds a simulated producer from the handlers and serializers that the service has set.</summary>
internal sealed class SimulatedProducerBuilder<TKey, TValue>(
    ProcessHost host, IEnumerable<KeyValuePair<string, string>> config)
    : ProducerBuilder<TKey, TValue>(config)
{
    /// <inheritdoc cref="ClientLink.IsOfProgram"/>
    public bool IsOfProgram { get; init; }

    /// <summary>
    /// Builds a producer with its own serializers, and with the queue and transaction of another.
    /// </summary>
    public static IProducer<TKey, TValue> BuildDependent(DependentProducerBuilder<TKey, TValue> given)
    {
        var owner = SimulatedClient.OwnerOf(given.Handle);
        var session = owner.Producing
            ?? throw new ArgumentException(
                "A dependent producer needs the handle of a producer.", nameof(given));
        var builder = new SimulatedProducerBuilder<TKey, TValue>(owner.Link.Host, owner.Link.Settings.Given)
        {
            IsOfProgram = true,
            KeySerializer = given.KeySerializer,
            ValueSerializer = given.ValueSerializer,
            AsyncKeySerializer = given.AsyncKeySerializer,
            AsyncValueSerializer = given.AsyncValueSerializer,
        };
        return builder.Build(() => session, owner, new SerdeBuilders(given, builder.Config));
    }

    /// <summary>Builds the producer that Confluent.Kafka passes to an admin client's token handler.</summary>
    public static IProducer<TKey, TValue> Inside(SimulatedClient admin)
    {
        var link = admin.Link;
        var builder = new SimulatedProducerBuilder<TKey, TValue>(link.Host, link.Settings.Given);
        var session = new ProducerSession(link, new RdKafkaProducerSettings(link.Settings), static _ => null);
        return builder.Build(() => session, admin, new SerdeBuilders(builder, builder.Config));
    }

    public override IProducer<TKey, TValue> Build()
    {
        var producer = Build(NewSession, owner: null, new SerdeBuilders(this, Config));
        producer.Link.Notices.Start<IProducer<TKey, TValue>>(
            producer, ErrorHandler, LogHandler, StatisticsHandler);
        producer.Link.Login.Start<IProducer<TKey, TValue>>(producer, OAuthBearerTokenRefreshHandler);
        return producer;
    }

    private ProducerSession NewSession()
    {
        var given = new RdKafkaSettings(Config, ClientKind.Producer);
        var (settings, byTopic, other) =
            (new RdKafkaProducerSettings(given), Partitioners, DefaultPartitioner);
        var link = new ClientLink(host, given, IsOfProgram);
        return new(link, settings, topic => byTopic.GetValueOrDefault(topic) ?? other);
    }

    private SimulatedProducer<TKey, TValue> Build(
        Func<ProducerSession> session, SimulatedClient? owner, SerdeBuilders builders)
    {
        host.Process.Enter();
        var keys = new PartWriter<TKey>(
            MessageComponentType.Key, (KeySerializer, AsyncKeySerializer), builders, IsOfProgram);
        var values = new PartWriter<TValue>(
            MessageComponentType.Value, (ValueSerializer, AsyncValueSerializer), builders, IsOfProgram);
        var producer = new SimulatedProducer<TKey, TValue>(session(), owner, keys, values);
        keys.Attach(producer.Link);
        values.Attach(producer.Link);
        return producer;
    }
}
