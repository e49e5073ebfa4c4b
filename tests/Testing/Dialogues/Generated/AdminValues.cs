using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using FsCheck;
using FsCheck.Fluent;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Generates the values that only the admin client takes.</summary>
internal static class AdminValues
{
    public static string[] SettingNames { get; } =
        ["cleanup.policy", "segment.ms", "log.cleaner.threads", "consumer.session.timeout.ms"];

    private static Gen<object?> Groups => CallValues.Mostly(["g", "g", "idle"], "none");

    public static Gen<object?>? Of(Type type, string owner, string name) => (type.Name, owner, name) switch
    {
        (_, _, "options") => Gen.Frequency((1, Gen.Constant<object?>(null)), (3, CallValues.Filled(type))),
        (_, _, "RequestTimeout") => CallValues.Mostly([Talk.Long], null, TimeSpan.FromSeconds(-1)),
        (_, _, "OperationTimeout") =>
            CallValues.Mostly([null, null, Talk.Long], Talk.Long, TimeSpan.FromHours(2)),
        (_, _, "group" or "groups") => Groups,
        ("String", "DeleteTopicsAsync", _) => CallValues.Mostly(["other", "next"], "bad name", ""),
        (_, _, "users" or "User") => CallValues.Mostly(["ann", "bob"], ""),
        (_, nameof(TopicSpecification), "Name") =>
            CallValues.Mostly(["new", "next", "t"], "bad name", "", null),
        (_, _, "NumPartitions") => CallValues.Mostly([-1, 1, 2], 0, -2),
        (_, _, "IncreaseTo") => CallValues.Mostly([2, 4], 0, 1),
        (_, _, "ReplicationFactor") =>
            CallValues.Mostly([(short)-1, (short)-1, (short)1], (short)3, (short)-2),
        (_, _, "ReplicasAssignments") =>
            CallValues.Mostly([null], Replicas(0, 1), Replicas(1, 1), Replicas(0, 9)),
        (_, _, "ReplicaAssignments") =>
            CallValues.Mostly([null], Replicas(0, 1).Values.ToList(), Replicas(0, 9).Values.ToList()),
        (_, _, "Configs") =>
            CallValues.Mostly(
                [null, Setting("segment.ms", "70000")], Setting("no", "1"), Setting("segment.ms", null)),
        (_, _, "configs") =>
            from resources in Any<List<ConfigResource>>()
            from entries in Any<List<ConfigEntry>>()
            select (object?)resources.Distinct().ToDictionary(static one => one, _ => entries),
        (nameof(ConfigResource), _, _) => CallValues
            .Mostly(
                ["Topic t", "Topic t", "Topic m", "Broker 1", "Group g"], "Topic new", "Broker x", "Topic ")
            .Select(static one => $"{one}".Split(' '))
            .Select(static object? (one) =>
                new ConfigResource { Type = Enum.Parse<ResourceType>(one[0]), Name = one[1] }),
        (_, nameof(ConfigEntry), "Name") => CallValues.Mostly([.. SettingNames, "segment.ms"], "no", ""),
        (_, nameof(ConfigEntry), "Value") => CallValues.Mostly(["50000", "delete"], "2", null),
        (_, _, "Name") => CallValues.Mostly(["t"], "kafka-cluster", "", null),
        (_, _, "Principal") => CallValues.Mostly(["User:ann"], "ann", null),
        (_, _, "Host") => CallValues.Mostly(["*"], "*", null),
        (nameof(ResourceType), _, _) => MostlyOne(ResourceType.Topic),
        (nameof(ResourcePatternType), _, _) => MostlyOne(ResourcePatternType.Literal),
        (nameof(AclOperation), _, _) => MostlyOne(AclOperation.Read),
        (nameof(AclPermissionType), _, _) => MostlyOne(AclPermissionType.Allow),
        (nameof(ScramMechanism), _, _) => MostlyOne(ScramMechanism.ScramSha256),
        (_, _, "Iterations") => CallValues.Mostly([4_096], 0, 10),
        (_, _, "Password" or "Salt") => CallValues.Mostly([new byte[] { 65 }], Array.Empty<byte>()),
        (nameof(UserScramCredentialAlteration), _, _) => Gen.OneOf(
            CallValues.Filled(typeof(UserScramCredentialUpsertion)),
            CallValues.Filled(typeof(UserScramCredentialDeletion))),
        (nameof(OffsetSpec), _, _) => CallValues.Mostly(
            [OffsetSpec.Earliest(), OffsetSpec.Latest(), OffsetSpec.MaxTimestamp()],
            OffsetSpec.ForTimestamp(1_000_500),
            OffsetSpec.ForTimestamp(-9),
            OffsetSpec.ForTimestamp(9_000_000)),
        (nameof(TopicCollection), _, _) => Any<List<string>>("topics")
            .Select(static object? (names) =>
                new ScriptStep(Dump.Of(names), _ => TopicCollection.OfTopicNames(names))),
        (nameof(ConsumerGroupTopicPartitions), _, _) =>
            from id in Groups
            from partitions in Gen.OneOf(
                Any<List<TopicPartition>?>(), Gen.Constant<List<TopicPartition>?>(null))
            select (object?)new ConsumerGroupTopicPartitions($"{id}", partitions),
        (nameof(ConsumerGroupTopicPartitionOffsets), _, _) =>
            from id in Groups
            from offsets in Any<List<TopicPartitionOffset>>()
            select (object?)new ConsumerGroupTopicPartitionOffsets($"{id}", offsets),
        _ => null,
    };

    private static Gen<T> Any<T>(string name = "") =>
        CallValues.Of(typeof(T), "", name).Select(static one => (T)one!);

    private static Gen<object?> MostlyOne<T>(T usual)
        where T : struct, Enum => CallValues.Mostly([usual], [.. Enum.GetValues<T>().Cast<object>()]);

    private static Dictionary<int, List<int>> Replicas(int partition, int broker) =>
        new() { [partition] = [broker] };

    private static Dictionary<string, string?> Setting(string name, string? value) =>
        new() { [name] = value };
}
