using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using FsCheck;
using FsCheck.Fluent;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>
/// Generates scripts. Calls that lead into interesting states are more frequent than the others.
/// </summary>
internal static class Scripts
{
    private static readonly Type Consumer = typeof(IConsumer<string, string>);
    private static readonly Type Producer = typeof(IProducer<string, string>);
    private static readonly Type Admin = typeof(IAdminClient);

    /// <summary>A script takes at most one alternative from each line.</summary>
    private static readonly string[] ConsumerSettings =
    [
        Talk.Manual, Talk.NoStore, Talk.Uncommitted, "enable.partition.eof=true", "group.instance.id=0",
        "auto.offset.reset=latest|auto.offset.reset=error",
        "partition.assignment.strategy=cooperative-sticky|group.protocol=consumer",
        "dotnet.consumer.consume.result.fields=topic|partition.assignment.strategy=cooperative-sticky",
        "@assigned=rewinds|@assigned=skips|@assigned=throws"
            + "|@assigned=assigns|@assigned=seeks|@assigned=pauses",
        "@revoked=commits|@revoked=throws|@revoked=unassigns|@revoked=returns",
    ];

    private static readonly string[] ProducerSettings =
    [
        "message.max.bytes=1000", $"compression.type=lz4|batch.num.messages=1|linger.ms=0|{Scene.Lingers}",
        "partitioner=murmur2|partitioner=fnv1a_random|@partitioner=last|@partitioner=outside",
        "queue.buffering.max.messages=2|queue.buffering.max.kbytes=1",
        "dotnet.producer.enable.background.poll=false|dotnet.producer.enable.delivery.reports=false"
            + "|@dependent=true",
        "dotnet.producer.delivery.report.fields=none|dotnet.producer.delivery.report.fields=key,status",
    ];

    private static readonly ScriptStep Committed =
        new("the group's offsets", static scene => scene.Observer.Committed([Talk.T0, .. Talk.M], Talk.Long));

    private static readonly ScriptStep Written = new("the records of t", static scene => scene.ReadAll());

    private static readonly Gen<ScriptStep> GroupEvents = Gen.Elements(
        ScriptStep.Of("another member joins or leaves", static scene => scene.ToggleRival()),
        ScriptStep.Of("another member joins or leaves", static scene => scene.ToggleRival()),
        ScriptStep.Of("a record arrives", static scene => scene.Write(Talk.T0, "late")),
        ScriptStep.Of("an unreadable record arrives", static scene => scene.Write(Talk.T0, Scene.Poison)),
        ScriptStep.Of("a transaction begins or aborts", static scene => scene.ToggleTransaction(false)),
        ScriptStep.Of("a transaction begins or commits", static scene => scene.ToggleTransaction(true)),
        ScriptStep.Of(
            "two records expire", static scene => scene.Talk.Admin.DeleteRecordsAsync([Talk.At(2)]).Wait()),
        Committed);

    private static readonly Gen<ScriptStep> TopicEvents = Gen.Elements(
        ScriptStep.Of("t refuses large records", static scene => scene.Configure("max.message.bytes", "500")),
        ScriptStep.Of(
            "t stamps records", static scene => scene.Configure("message.timestamp.type", "LogAppendTime")));

    public static Dictionary<string, Gen<Script>> Kinds { get; } = new()
    {
        ["assigned"] = Reading("Assign"),
        ["subscribed"] = Reading("Subscribe"),
        ["producer"] = Of(
            Producer,
            Some([.. ProducerSettings, "acks=0|acks=1|enable.idempotence=true"]),
            [
                TopicEvents,
                .. Mix(12, (1, Calls(Producer)), (1, Calls(Producer, "Produce", "ProduceAsync"))),
                Gen.Constant(Written),
            ])

            // Without acknowledgements, a refused record loses an unpredictable number of later ones.
            .Where(static one => !one.Settings.Contains("acks=0") || !one.Steps[0].Text.Contains("refuses")),
        ["transactions"] = Of(
            Producer,
            Some(ProducerSettings).Select(static string[] (some) => ["transactional.id=x", .. some]),
            [
                Calls(Producer, "InitTransactions"),
                Calls(Producer, "BeginTransaction"),
                .. Mix(
                    12,
                    (8, Calls(Producer)),
                    (10, Calls(Producer, "Produce", "ProduceAsync", "SendOffsetsToTransaction")),
                    (4, Calls(Producer, "BeginTransaction")),
                    (3, Calls(Producer, "CommitTransaction", "AbortTransaction")),
                    (1, Gen.Constant(
                        ScriptStep.Of("another producer takes the id", static scene => scene.Talk.Begun())))),
                Gen.Constant(Written),
                Gen.Constant(Committed),
            ]),
        ["admin"] = Of(
            Admin,
            Some(["allow.auto.create.topics=false", "@dependent=true", "@rival=consumer"]),
            [GroupEvents, .. Mix(20, (1, Calls(Admin)))]),
        ["settings"] = Of(typeof(IClient), Some([]), [.. Mix(60, (1, SettingValues.Builds))]),
    };

    public static Script Of(string kind, int seed) =>
        Kinds[kind].Sample(1, new Rnd(Foundation.StableHash.Of($"{kind} {seed}")), 10)[0];

    private static Gen<Script> Reading(string start) => Of(
        Consumer,
        Some(ConsumerSettings).Where(static some =>
            some.Count(static one => Scene.IsIncremental(one) || one == "@revoked=returns") < 2),
        [
            Calls(Consumer, start),
            .. Mix(
                18,
                (5, Calls(Consumer)),
                (4, Calls(Consumer, "Consume")),
                (2, Calls(Consumer, "Seek", "Pause", "Resume")),
                (2, Calls(Consumer, "StoreOffset", "Commit", "Position", "GetWatermarkOffsets")),
                (2, GroupEvents)),
            Calls(Consumer, "Close"),
            Gen.Constant(Committed),
        ]).Select(static script => !script.Calls("Subscribe") ? script : script with
        {
            // librdkafka may never return from disposing a member that was not closed.
            Steps = [.. script.Steps.Where(static step => step.Member?.Name != "Dispose")],
        });

    private static Gen<Script> Of(Type client, Gen<string[]> settings, Gen<ScriptStep>[] steps) =>
        from chosen in settings
        from all in Gen.CollectToArray(steps)
        select new Script(client, chosen, all);

    private static Gen<ScriptStep> Calls(Type client, params string[] names) =>
        ClientMembers.Calls(client, names);

    private static IEnumerable<Gen<ScriptStep>> Mix(int count, params (int, Gen<ScriptStep>)[] weighted) =>
        Enumerable.Repeat(Gen.Frequency(weighted), count);

    private static Gen<string[]> Some(string[] lines) => Gen
        .CollectToArray(
            lines, static line => Gen.Frequency((2, Gen.Constant("")), (1, Gen.Elements(line.Split('|')))))
        .Select(static chosen => Array.FindAll(chosen, static one => one.Length > 0));
}
