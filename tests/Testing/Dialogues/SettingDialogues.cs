using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Dialogues that differ only in their settings.</summary>
internal static class SettingDialogues
{
    private static readonly string[] Codecs = ["gzip", "snappy", "lz4", "zstd"];

    private static readonly string[] ResultFields = ["none", "topic,headers"];

    private static readonly string[] Partitioners =
        ["", "consistent", "murmur2", "murmur2_random", "fnv1a", "fnv1a_random"];

    private static readonly string[] OfProducers =
    [
        "no.such.setting=1", "acks=some", "linger.ms=-1", "compression.type=zip", "retries=3",
        "enable.idempotence=true acks=1", "enable.idempotence=true max.in.flight=6",
        "transactional.id=x enable.idempotence=false", "transactional.id=x message.timeout.ms=70000",
        "linger.ms=500 message.timeout.ms=400", "enable.gapless.guarantee=true", "compression.level=99",
        "topic.request.required.acks=1", "socket.blocking.max.ms=100 produce.offset.report=true",
    ];

    private static readonly string[] OfConsumers =
    [
        "group.id=", "auto.offset.reset=middle", "enable.auto.commit=perhaps", "max.poll.interval.ms=1000",
        "partition.assignment.strategy=fair", "fetch.max.bytes=1000", "offset.store.method=broker",
        "partition.assignment.strategy=range,cooperative-sticky",
        "group.protocol=consumer session.timeout.ms=10000",
        "group.protocol=consumer heartbeat.interval.ms=1000",
        "group.protocol=consumer partition.assignment.strategy=range",
    ];

    public static IEnumerable<KeyValuePair<string, Action<Talk>>> All =>
    [
        .. Each("compression", Codecs, static (t, codec) =>
        {
            t.Try(
                () =>
                    t.Producer($"compression.type={codec}").ProduceAsync("t", Talk.Of(new string('a', 200))));
            t.ReadAll();
        }),
        .. Each("partitioner", Partitioners, static (t, name) =>
        {
            var producer = t.Producer($"partitioner={name}", "linger.ms=0");
            t.Say(
                Enumerable.Range(0, 20).Select(
                    key => producer.ProduceAsync("m", Talk.Of("a", $"k{key}")).Result.Partition));
        }),
        .. Each("results with the fields", ResultFields, static (t, fields) =>
        {
            var result = t.Assigned(1, $"dotnet.consumer.consume.result.fields={fields}").Consume(Talk.Long);
            t.Say(result.Topic, result.Message.Headers?.Count, result.Message.Timestamp.Type);
        }),
        .. Each(
            "a producer with",
            OfProducers,
            static (t, all) => t.Try(() => t.Producer(all.Split(' ')) is not null)),
        .. Each(
            "a consumer with",
            OfConsumers,
            static (t, all) => t.Try(() => t.Consumer(all.Split(' ')) is not null)),
    ];

    private static IEnumerable<KeyValuePair<string, Action<Talk>>> Each(
        string title, string[] values, Action<Talk, string> dialogue) =>
        values.Select(
            value => new KeyValuePair<string, Action<Talk>>($"{title} '{value}'", t => dialogue(t, value)));
}
