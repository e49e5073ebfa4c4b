using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Confluent.Kafka;
using FsCheck;
using FsCheck.Fluent;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>
/// Generates valid and invalid values for a parameter or property from its type and name. A value that
/// depends on the running script is a <see cref="ScriptStep"/>.
/// </summary>
internal static class CallValues
{
    public static Gen<object?> Topics { get; } = Mostly(["t", "t", "m"], "new", "bad name");

    private static Gen<TopicPartition> Partitions { get; } = Mostly(
            [Talk.T0, Talk.T0, Talk.T0, Talk.M[0], Talk.M[1]],
            new TopicPartition("t", 7),
            new TopicPartition("new", 0))
        .Select(static one => (TopicPartition)one!);

    private static ScriptStep Pause { get; } = new("a pause", static scene => scene.Pause);

    /// <summary>Chooses one of the usual values in five of six cases.</summary>
    public static Gen<object?> Mostly(object?[] usual, params object?[] odd) =>
        Gen.Frequency((5, Gen.Elements(usual)), (1, Gen.Elements(odd)));

    /// <param name="type">The type of the value.</param>
    /// <param name="owner">The name of the method or class.</param>
    /// <param name="name">The name of the parameter or property.</param>
    public static Gen<object?> Of(Type type, string owner, string name) =>
        Collection(type, owner, name) ?? AdminValues.Of(type, owner, name) ?? Own(type, owner, name)
            ?? Filled(type);

    /// <summary>Creates an object, and generates each property that can be set.</summary>
    public static Gen<object?> Filled(Type type)
    {
        var properties = type.GetProperties().Where(static one => one.SetMethod?.IsPublic == true).ToList();
        return properties.Count == 0
            ? throw new NotSupportedException($"Add a generator for {type}.")
            : Gen.CollectToArray(properties, one => Of(one.PropertyType, type.Name, one.Name)).Select(all =>
            {
                var made = Activator.CreateInstance(type);
                properties.Zip(all).ToList().ForEach(one => one.First.SetValue(made, one.Second));
                return made;
            });
    }

    private static Gen<object?>? Collection(Type type, string owner, string name)
    {
        if (name.StartsWith("Replica") || !type.IsAssignableTo(typeof(IEnumerable))
            || type.GenericTypeArguments is not [var element])
        {
            return null;
        }
        return Mostly([1, 1, 2], 0, 3)
            .SelectMany(count => Of(element, owner, name).ArrayOf((int)count!))
            .Select(object? (items) =>
            {
                var list = (IList)Activator.CreateInstance(typeof(List<>).MakeGenericType(element))!;
                Array.ForEach(items, item => list.Add(item));
                return list;
            });
    }

    private static Gen<object?>? Own(Type type, string owner, string name) => (type.Name, owner, name) switch
    {
        (_, _, "brokers") =>
            Mostly([new ScriptStep("the broker", static scene => scene.Talk.Bootstrap)], "", null),
        (_, _, "username" or "password" or "tokenValue" or "error") => Mostly(["word"], "", null),
        (_, _, "principalName") => Gen.Constant<object?>("me"),
        (_, _, "lifetimeMs") => Mostly([4_000_000_000_000], 0L),
        (_, _, "extensions") => Mostly([null], new Dictionary<string, string> { ["a"] = "b" }),
        (_, _, "millisecondsTimeout") =>
            Gen.Constant<object?>(
                new ScriptStep("a pause", static scene => (int)scene.Pause.TotalMilliseconds)),
        (_, _, "deliveryHandler") => Mostly(
            [new ScriptStep("a handler", static scene => scene.OnDelivery(throws: false))],
            new ScriptStep("a handler that throws", static scene => scene.OnDelivery(throws: true)),
            null),
        (_, _, "result") => Mostly(
            [new ScriptStep("the last result", static scene => scene.LastResult)],
            new ConsumeResult<string, string> { TopicPartitionOffset = Talk.At(1), IsPartitionEOF = true }),
        (_, _, "groupMetadata") =>
            Mostly([new ScriptStep("a group", static scene => scene.Observer.ConsumerGroupMetadata)], [null]),
        (_, "Subscribe", _) => Mostly(["t", "t", "m", "m", "^[tm]$"], "new", "", "^t[", "^z", null),
        ("String", _, "topic" or "topics" or "Topic") => Topics,
        ("String", _, "Key") => Mostly(["a", "b", "c"], "", null),
        ("String", _, "Value") =>
            Mostly(["x", "y"], "", null, Scene.Poison, new string('v', 980), new string('v', 3_000)),
        ("TimeSpan", "Consume" or "Poll", _) => Mostly([Pause], Pause, TimeSpan.MaxValue),
        ("TimeSpan", _, _) => Mostly([Talk.Long], Timeout.InfiniteTimeSpan, TimeSpan.MaxValue),
        ("CancellationToken", "Consume", _) =>
            Mostly([new ScriptStep("a token", static scene => scene.TokenForPause())], Cancelled()),
        ("CancellationToken", _, _) =>
            Mostly([new ScriptStep("no token", static _ => CancellationToken.None)], Cancelled()),
        ("Boolean", _, _) => Mostly([false, false, true], true),
        ("Headers", _, _) =>
            Mostly([null, new Headers { { "h", [1] } }], new Headers { { "", null }, { "", [] } }),
        ("Timestamp", _, _) => Mostly(
            [Timestamp.Default, Talk.Stamp(1), Talk.Stamp(9)], new Timestamp(5, TimestampType.LogAppendTime)),
        ("TopicPartition", _, _) => Partitions.Select(static object? (one) => one),
        ("TopicPartitionOffset", _, _) =>
            from partition in Partitions
            from offset in Mostly([0, 1, 2, 3, -2], -1, -5, -1_000, -1_001, -2_001, 99)
            select (object?)new TopicPartitionOffset(partition, (int)offset!),
        ("TopicPartitionTimestamp", _, _) =>
            from partition in Partitions
            from second in Gen.Elements(-1, 0.5, 2, 99)
            select (object?)new TopicPartitionTimestamp(partition, Talk.Stamp(second)),
        _ when type.IsEnum => Gen.Elements(Enum.GetValues(type).Cast<object?>()),
        _ => null,
    };

    private static ScriptStep Cancelled() =>
        new("a cancelled token", static _ => new CancellationToken(true));
}
