using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using Confluent.Kafka;
using FsCheck;
using FsCheck.Fluent;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Generates builds of clients from the properties of Confluent's config classes.</summary>
internal static class SettingValues
{
    /// <summary>With these, librdkafka would use other hosts, files, signals or the console.</summary>
    private static readonly string[] Unsafe =
        ["Bootstrap", "Sasl", "Ssl", "Https", "Security", "Plugin", "Signal", "Debug"];

    private static readonly int[] Numbers =
        [-2, -1, 0, 1, 6, 999, 50_000, 300_001, 900_001, 3_600_001, 86_400_001, 1_000_000_001];

    /// <summary>The clients have no address, so they connect nowhere.</summary>
    public static Gen<ScriptStep> Builds =>
        from kind in Gen.Elements("consumer", "producer", "idempotent", "transactional", "admin")
        from setting in kind == "consumer" ? Settings<ConsumerConfig>() : Settings<ProducerConfig>()
        select ScriptStep.Of(
            $"{kind} with {setting}", scene => Build(scene.Talk, kind, ["bootstrap.servers=", setting]));

    private static void Build(Talk talk, string kind, string[] settings)
    {
        string[] quick = ["dotnet.cancellation.delay.max.ms=5", .. settings];
        using IClient client = kind switch
        {
            "consumer" => talk.Consumer(quick),
            "admin" => talk.NewAdmin(quick),
            "idempotent" => talk.Producer(["enable.idempotence=true", .. quick]),
            "transactional" => talk.Producer(["transactional.id=x", .. quick]),
            _ => talk.Producer(quick),
        };
    }

    private static Gen<string> Settings<T>()
        where T : ClientConfig, new() =>
        from property in Gen.Elements(typeof(T).GetProperties()
            .Where(static one => one.CanWrite && !Unsafe.Any(one.Name.Contains))
            .OrderBy(static one => one.Name, StringComparer.Ordinal)
            .ToArray())
        from value in Gen.Elements(
            ValuesOf(Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType))
        from odd in CallValues.Mostly([null], "nonsense")
        let entry = Entry(new T(), property, value)
        select $"{entry.Key}={odd ?? entry.Value}";

    private static IEnumerable<object> ValuesOf(Type type) =>
        type.IsEnum ? Enum.GetValues(type).Cast<object>()
        : type == typeof(bool) ? [true, false]
        : type == typeof(string) ? ["word"]
        : Numbers.Select(number => Convert.ChangeType(number, type));

    private static KeyValuePair<string, string> Entry(
        ClientConfig config, PropertyInfo property, object value)
    {
        property.SetValue(config, value);
        return config.Single();
    }
}
