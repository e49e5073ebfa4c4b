using System;
using System.Collections.Generic;
using Confluent.Kafka;
using static Testbed.Tests.Testing.Dialogues.Talk;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Dialogues in which records expire or a topic is created again.</summary>
internal static class TroubleDialogues
{
    private const string Refresh = "topic.metadata.refresh.interval.ms=500";

    public static Dictionary<string, Action<Talk>> All { get; } = new()
    {
        ["the committed offset has expired, with earliest"] = t => t.Read(Expired(t, "earliest")),
        ["the committed offset has expired, with error"] = t => t.Read(Expired(t, "error")),
        ["the committed offset has expired, with latest"] = t => t.Read(Expired(t, "latest")),
        ["records expire during a pause"] = t =>
        {
            var consumer = t.Assigned(4);
            t.Read(consumer);
            consumer.Pause([T0]);
            t.Admin.DeleteRecordsAsync([At(3)]).Wait();
            consumer.Resume([T0]);
            t.Read(consumer);
        },
        ["a member sees its topic deleted and created again"] = t =>
        {
            t.Fill(3);

            // An automatic commit at the revocation would race with the creation of the new topic.
            var consumer = t.Consumer(Refresh, Manual);
            consumer.Subscribe("t");
            t.Read(consumer, 3);
            consumer.Commit();
            t.Admin.DeleteTopicsAsync(["t"]).Wait();
            t.Read(consumer);
            t.PollUntil(() => consumer.Assignment.Count == 0, consumer);
            t.Fill(5);
            t.Read(consumer);
        },
        ["a new topic of the same name has no committed offset"] = t =>
        {
            t.Consumer().Commit([At(2)]);
            Recreate(t);
            t.SayCommitted();
        },
        ["an assigned topic is created again with fewer records"] = t =>
        {
            var consumer = t.Assigned(3, Refresh);
            t.Read(consumer, 3);
            Recreate(t);
            t.Fill(1);
            t.Read(consumer);
        },
        ["a producer writes to a topic that was created again"] = t => WriteTwice(t, t.Producer()),
        ["an idempotent producer writes to a topic that was created again"] =
            t => WriteTwice(t, t.Producer("enable.idempotence=true")),
    };

    private static IConsumer<string, string> Expired(Talk t, string reset)
    {
        t.Fill(4);
        t.Consumer().Commit([At(1)]);
        t.Admin.DeleteRecordsAsync([At(3)]).Wait();
        return t.Member("a", "t", $"auto.offset.reset={reset}", "enable.partition.eof=true");
    }

    private static void Recreate(Talk t)
    {
        t.Admin.DeleteTopicsAsync(["t"]).Wait();
        t.Admin.CreateTopicsAsync([new() { Name = "t", NumPartitions = 1 }]).Wait();
        t.Sleep(1_000);
    }

    private static void WriteTwice(Talk t, IProducer<string, string> producer)
    {
        t.Try(() => producer.ProduceAsync("t", Of("old")));
        Recreate(t);
        t.Try(() => producer.ProduceAsync("t", Of("new")));
    }
}
