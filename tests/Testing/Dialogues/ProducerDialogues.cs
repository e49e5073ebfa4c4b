using System;
using System.Collections.Generic;
using System.Threading;
using Confluent.Kafka;
using static Testbed.Tests.Testing.Dialogues.Talk;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Dialogues about what producers send and report.</summary>
internal static class ProducerDialogues
{
    public static Dictionary<string, Action<Talk>> All { get; } = new()
    {
        ["produce reports the offset"] = t =>
        {
            var p = t.Producer();
            t.Try(() => p.ProduceAsync("t", Of("a")));
            t.Try(() => p.ProduceAsync("t", Of("b", "k")));
        },
        ["produce to a given partition"] = t => t.Try(() => t.Producer().ProduceAsync(M[2], Of("a"))),
        ["produce to a missing partition"] = t =>
            t.Try(() => t.Producer().ProduceAsync(new TopicPartition("m", 7), Of("a"))),
        ["produce to a missing partition of a known topic"] = t =>
        {
            var p = t.Producer();
            t.Try(() => p.ProduceAsync(M[0], Of("a")));
            t.Try(() => p.Produce(new TopicPartition("m", 7), Of("a")));
        },
        ["produce creates a topic"] = t => t.Try(() => t.Producer().ProduceAsync("new", Of("a"))),
        ["produce without topic creation"] = t =>
        {
            var p = t.Producer("allow.auto.create.topics=false", "topic.metadata.propagation.max.ms=200");
            t.Try(() => p.ProduceAsync("new", Of("a")));
        },
        ["produce times out without a topic"] = t =>
        {
            var p = t.Producer("allow.auto.create.topics=false", "message.timeout.ms=300");
            t.Try(() => p.ProduceAsync("new", Of("a")));
        },
        ["produce to an invalid topic name"] = t =>
            t.Try(() => t.Producer().ProduceAsync("no good", Of("a"))),
        ["delivery handlers run in order"] = t =>
        {
            var p = t.Producer();
            Array.ForEach(["a", "b", "c"], one => p.Produce("t", Of(one), report => t.Say(report)));
            t.Say(p.Flush(Long));
        },
        ["flush of an idle producer"] = t => t.Say(t.Producer().Flush(Short)),
        ["flush ends lingering"] = t =>
        {
            var p = t.Producer("linger.ms=100000");
            p.Produce("t", Of("a"));
            t.Say(p.Flush(Long));
            t.ReadAll();
        },
        ["flush with a token"] = t =>
        {
            var p = t.Producer();
            p.Produce("t", Of("a"));
            t.Try(() => p.Flush(CancellationToken.None));
            t.ReadAll();
        },
        ["flush with a cancelled token"] = t =>
        {
            var p = t.Producer("allow.auto.create.topics=false");
            p.Produce("new", Of("a"));
            t.Try(() => p.Flush(new CancellationToken(true)));
        },
        ["flush counts what is left"] = t =>
        {
            var p = t.Producer("allow.auto.create.topics=false");
            p.Produce("new", Of("a"));
            p.Produce("new", Of("b"));
            t.Say(p.Flush(Short));
        },
        ["dispose drops lingering records"] = t =>
        {
            var p = t.Producer("linger.ms=100000");
            p.Produce("t", Of("a"));
            p.Dispose();
            t.ReadAll();
            t.Say("end");
        },
        ["a cancelled produce is still sent"] = t =>
        {
            var p = t.Producer("linger.ms=200");
            t.Try(() => p.ProduceAsync("t", Of("a"), new CancellationToken(true)));
            p.Flush(Long);
            t.ReadAll();
        },
        ["a full queue"] = t =>
        {
            var p = t.Producer("queue.buffering.max.messages=1", "linger.ms=100000");
            p.Produce("t", Of("a"));
            t.Try(() => p.Produce("t", Of("b")));
        },
        ["a record too large for the client"] = t =>
            t.Try(() => t.Producer("message.max.bytes=1000").ProduceAsync("t", Of(new string('x', 2_000)))),
        ["a record too large for the broker"] = t => t.Try(
            () => t.Producer("message.max.bytes=3000000").ProduceAsync("t", Of(new string('x', 2_000_000)))),
        ["null key and value"] = t =>
        {
            t.Try(() => t.Producer().ProduceAsync("t", Of(null!)));
            t.ReadAll();
        },
        ["empty key and value"] = t =>
        {
            t.Try(() => t.Producer().ProduceAsync("t", Of("", "")));
            t.ReadAll();
        },
        ["text outside ASCII"] = t =>
        {
            t.Try(() => t.Producer().ProduceAsync("t", Of("gr\u00fc\u00df \U0001F600", "\u4e2d")));
            t.ReadAll();
        },
        ["headers"] = t =>
        {
            var one = Of("a");
            one.Headers = new Headers { { "h", [1, 2] }, { "h", [] }, { "n", null } };
            t.Try(() => t.Producer().ProduceAsync("t", one));
            t.ReadAll();
        },
        ["a given timestamp"] = t =>
        {
            t.Fill(1);
            var c = t.Consumer();
            c.Assign(T0);
            var stamp = c.Consume(Long).Message.Timestamp;
            t.Say(stamp.Type, stamp.UnixTimestampMs);
        },
        ["the default timestamp is now"] = t =>
        {
            var stamp = t.Producer().ProduceAsync("t", Of("a")).Result.Timestamp;
            t.Say(stamp.Type, (t.Time.GetUtcNow().UtcDateTime - stamp.UtcDateTime).Duration() < Long);
        },
        ["a timestamp of the wrong type"] = t =>
        {
            var one = Of("a");
            one.Timestamp = new Timestamp(5, TimestampType.LogAppendTime);
            t.Try(() => t.Producer().ProduceAsync("t", one));
        },
        ["acks 0"] = t => t.Try(() => t.Producer("acks=0").ProduceAsync("t", Of("a"))),
        ["acks 1"] = t => t.Try(() => t.Producer("acks=1").ProduceAsync("t", Of("a"))),
        ["idempotence"] = t =>
        {
            var p = t.Producer("enable.idempotence=true");
            t.Try(() => p.ProduceAsync("t", Of("a")));
            t.Try(() => p.ProduceAsync("t", Of("b")));
        },
        ["a custom partitioner"] = t =>
        {
            var p = t.Producer<string, string>(b => b.SetDefaultPartitioner((_, count, _, _) => count - 1));
            t.Try(() => p.ProduceAsync("m", Of("a", "k")));
        },
        ["a partitioner for one topic"] = t =>
        {
            var p = t.Producer<string, string>(b => b.SetPartitioner("m", (_, _, key, _) => key.Length));
            t.Try(() => p.ProduceAsync("m", Of("a", "k")));
        },
        ["a serializer that throws"] = t =>
        {
            var p = t.Producer<string, string>(b => b.SetValueSerializer(new Broken()));
            t.Try(() => p.ProduceAsync("t", Of("a")));
            t.Try(() => p.Produce("t", Of("a")));
        },
        ["a key serializer that throws"] = t => t.Try(
            () =>
                t.Producer<string, string>(b => b.SetKeySerializer(new Broken())).ProduceAsync("t", Of("a"))),
        ["an asynchronous serializer"] = t =>
        {
            var p = t.Producer<string, string>(b => b.SetValueSerializer(new Shouting()));
            t.Try(() => p.ProduceAsync("t", Of("a")));
            t.Try(() => p.Produce("t", Of("b")));
            t.ReadAll();
        },
        ["numbers are big-endian"] = t =>
        {
            t.Try(() => t.Producer<int, long>().ProduceAsync("t", new() { Key = 258, Value = -2 }));
            var c = t.Consumer<byte[], byte[]>();
            c.Assign(T0);
            t.Read(c);
        },
        ["doubles"] = t =>
        {
            t.Try(() => t.Producer<float, double>().ProduceAsync("t", new() { Key = 1.5f, Value = -0.25 }));
            var c = t.Consumer<float, double>();
            c.Assign(T0);
            t.Read(c);
        },
        ["a type without a serializer"] = t => t.Try(() => t.Producer<Null, Uri>() is not null),
        ["the name of a client"] = t =>
            t.Say(t.Producer("client.id=me").Name.Split('-')[0], t.Consumer().Name.Split('-')[0]),
        ["a delivery handler that throws"] = t =>
        {
            var told = new System.Threading.Tasks.TaskCompletionSource<Error>();
            var p = t.Producer<string, string>(b => b.SetErrorHandler((_, error) => told.SetResult(error)));
            p.Produce("t", Of("a"), static _ => Broken.Throw());
            t.Say(told.Task.WaitAsync(Long, t.Time).Result);
            t.Try(() => p.ProduceAsync("t", Of("b")));
        },
        ["delivery reports with some fields"] = t => t.Try(
            () => t.Producer("dotnet.producer.delivery.report.fields=key").ProduceAsync("t", Of("a", "k"))),
        ["no delivery reports"] = t =>
        {
            var p = t.Producer("dotnet.producer.enable.delivery.reports=false");
            t.Try(() => p.ProduceAsync("t", Of("a")));
            t.Try(() => p.Produce("t", Of("b"), static _ => { }));
        },
        ["a custom partitioner and no key"] = t =>
        {
            var calls = 0;
            var p = t.Producer<string, string>(b => b.SetDefaultPartitioner((_, _, _, _) => calls++ * 0));
            t.Say(p.ProduceAsync("m", Of("a")).Result.Status, calls);
        },
    };
}
