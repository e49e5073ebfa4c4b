using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using Confluent.Kafka;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// Uses the builders of serializers and deserializers by reflection, because older versions of
/// Confluent.Kafka lack them.
/// </summary>
internal sealed class SerdeBuilders(object clientBuilder, IEnumerable<KeyValuePair<string, string>> config)
{
    private const BindingFlags Flags = BindingFlags.DoNotWrapExceptions
        | BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly MethodInfo[] Extensions =
        typeof(IClient).Assembly.GetType("Confluent.Kafka.SerdeExtensions")?.GetMethods() ?? [];

    public static void Attach<TFormat>(TFormat? format, ClientLink link) =>
        Extend("SetClusterIdResolver", format, () => link.ResolveClusterId());

    public static void Release<TFormat>(TFormat? format) => Extend("DisposeOwnedResources", format);

    /// <summary>Returns null unless this property of the client's builder exists and is set.</summary>
    public TFormat? Build<TFormat>(string name, MessageComponentType part)
        where TFormat : class
    {
        var property = clientBuilder.GetType().GetProperty(name, Flags);
        return property?.GetValue(clientBuilder) is { } builder
            ? (TFormat?)property.PropertyType.GetMethod(nameof(Build))!
                .Invoke(builder, Flags, null, [config, part == MessageComponentType.Key], null)
            : null;
    }

    private static void Extend<TFormat>(string name, TFormat? format, params object[] arguments)
    {
        if (format is not null)
        {
            Extensions.Where(one => one.Name == name)
                .FirstOrDefault(one => one.GetParameters()[0].ParameterType.Name == typeof(TFormat).Name)
                ?.MakeGenericMethod(typeof(TFormat).GenericTypeArguments)
                .Invoke(null, Flags, null, [format, .. arguments], null);
        }
    }
}
