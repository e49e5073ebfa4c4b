using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using System.Runtime.CompilerServices;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using FsCheck;
using FsCheck.Fluent;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Finds the members of Confluent's interfaces by reflection, and generates calls of them.</summary>
internal static class ClientMembers
{
    /// <summary>The methods and getters of an interface and its bases, and its extension methods.</summary>
    public static List<MethodInfo> Of(Type client) =>
    [
        .. client.GetInterfaces().Append(client).SelectMany(static one => one.GetMethods())
            .Concat(client.Assembly.GetExportedTypes()
                .SelectMany(static one => one.GetMethods())
                .Where(static one => one.IsDefined(typeof(ExtensionAttribute)))
                .Select(OverStrings)
                .Where(one => client.IsAssignableTo(one.GetParameters()[0].ParameterType)))
            .OrderBy(static one => $"{one}", StringComparer.Ordinal),
    ];

    public static MethodInfo OverStrings(MethodInfo method) => method.IsGenericMethodDefinition
        ? method.MakeGenericMethod([.. method.GetGenericArguments().Select(static _ => typeof(string))])
        : method;

    /// <summary>Generates a call of a member with one of these names, or of any member.</summary>
    public static Gen<ScriptStep> Calls(Type client, params string[] names) =>
        Gen.OneOf(Of(client).Where(one => names is [] || names.Contains(one.Name)).Select(Call));

    private static Gen<ScriptStep> Call(MethodInfo member) => Gen
        .CollectToArray(
            member.GetParameters().Skip(member.IsStatic ? 1 : 0),
            one => CallValues.Of(one.ParameterType, member.Name, one.Name!))
        .Where(arguments => IsComparable(member.Name, arguments))
        .Select(arguments => new ScriptStep(
            $"{member.Name}({string.Join(", ", arguments.Select(Dump.Of))})",
            scene => scene.Call(member, arguments))
        {
            Member = member,
            Arguments = arguments,
        });

    private static bool IsComparable(string member, object?[] arguments) => (member, arguments) switch
    {
        // The partition is random.
        (_, ["m", Message<string, string> { Key: null or "" }, _]) => false,

        // Both libraries retry a missing partition until the timeout.
        ("SendOffsetsToTransaction", [List<TopicPartitionOffset> all, ..]) =>
            all.TrueForAll(static one => one.TopicPartition == Talk.T0 || one.Topic == "m"),

        // librdkafka stops fetching, or passes the number to the broker as a timestamp.
        ("Seek", [TopicPartitionOffset { Offset.Value: -5 or -1_000 }]) => false,

        // librdkafka ends the process if these calls name something twice.
        ("IncrementalUnassign" or "DeleteTopicsAsync", [IEnumerable<object> all, ..]) => AreDistinct(all),
        (_, [List<TopicSpecification> all, _]) => AreDistinct(all.Select(static one => one.Name)),
        (_, [List<PartitionsSpecification> all, _]) => AreDistinct(all.Select(static one => one.Topic)),
        _ => true,
    };

    private static bool AreDistinct<T>(IEnumerable<T> all) => all.All(new HashSet<T>().Add);
}
