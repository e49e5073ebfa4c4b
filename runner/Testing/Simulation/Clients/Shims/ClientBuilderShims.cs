using System;
using System.Reflection;
using Confluent.Kafka;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Programs;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// Makes the builders of Confluent.Kafka build simulated clients in a program. A subclass's override of Build
/// still runs, and its call of base.Build is replaced.
/// </summary>
internal static class ClientBuilderShims
{
    [Replaces(typeof(ConsumerBuilder<,>))]
    public static IConsumer<TKey, TValue> Build<TKey, TValue>(ConsumerBuilder<TKey, TValue> self) =>
        Override(self.Build) ?? BaseBuild(self);

    [Replaces(typeof(ConsumerBuilder<,>))]
    public static IConsumer<TKey, TValue> BaseBuild<TKey, TValue>(ConsumerBuilder<TKey, TValue> self) =>
        self.On(ProgramProcess.Current.Host).Build();

    [Replaces(typeof(ProducerBuilder<,>))]
    public static IProducer<TKey, TValue> Build<TKey, TValue>(ProducerBuilder<TKey, TValue> self) =>
        Override(self.Build) ?? BaseBuild(self);

    [Replaces(typeof(ProducerBuilder<,>))]
    public static IProducer<TKey, TValue> BaseBuild<TKey, TValue>(ProducerBuilder<TKey, TValue> self) =>
        self.On(ProgramProcess.Current.Host).Build();

    [Replaces(typeof(AdminClientBuilder))]
    public static IAdminClient Build(AdminClientBuilder self) => Override(self.Build) ?? BaseBuild(self);

    [Replaces(typeof(AdminClientBuilder))]
    public static IAdminClient BaseBuild(AdminClientBuilder self) =>
        self.On(ProgramProcess.Current.Host).Build();

    [Replaces(typeof(DependentProducerBuilder<,>))]
    public static IProducer<TKey, TValue> Build<TKey, TValue>(DependentProducerBuilder<TKey, TValue> self) =>
        Override(self.Build) ?? BaseBuild(self);

    [Replaces(typeof(DependentProducerBuilder<,>))]
    public static IProducer<TKey, TValue> BaseBuild<TKey, TValue>(
        DependentProducerBuilder<TKey, TValue> self) =>
        SimulatedProducerBuilder<TKey, TValue>.BuildDependent(self);

    [Replaces(typeof(DependentAdminClientBuilder))]
    public static IAdminClient Build(DependentAdminClientBuilder self) =>
        Override(self.Build) ?? BaseBuild(self);

    [Replaces(typeof(DependentAdminClientBuilder))]
    public static IAdminClient BaseBuild(DependentAdminClientBuilder self)
    {
        var owner = SimulatedClient.OwnerOf(self.Handle);
        return new SimulatedAdmin(owner.Link, owner);
    }

    /// <summary>Returns a builder with the same settings and handlers for a client on this host.</summary>
    internal static ConsumerBuilder<TKey, TValue> On<TKey, TValue>(
        this ConsumerBuilder<TKey, TValue> builder, ProcessHost host) =>
        Copy(builder, new SimulatedConsumerBuilder<TKey, TValue>(host, []) { IsOfProgram = true });

    internal static ProducerBuilder<TKey, TValue> On<TKey, TValue>(
        this ProducerBuilder<TKey, TValue> builder, ProcessHost host) =>
        Copy(builder, new SimulatedProducerBuilder<TKey, TValue>(host, []) { IsOfProgram = true });

    internal static AdminClientBuilder On(this AdminClientBuilder builder, ProcessHost host) =>
        Copy(builder, new SimulatedAdminBuilder(host, []) { IsOfProgram = true });

    /// <summary>Calls a Build method, or returns null if it is Confluent's own.</summary>
    private static T? Override<T>(Func<T> build)
        where T : class => build.Method.Module == typeof(IClient).Module ? null : build();

    private static T Copy<T>(T from, T to)
    {
        foreach (var field in typeof(T).GetFields(BindingFlags.Instance | BindingFlags.NonPublic))
        {
            field.SetValue(to, field.GetValue(from));
        }
        return to;
    }
}
