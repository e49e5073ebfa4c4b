using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using static Testbed.Tests.Testing.Dialogues.Talk;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Dialogues about subscriptions and rebalance handlers.</summary>
internal static class GroupDialogues
{
    public static Dictionary<string, Action<Talk>> All { get; } = new()
    {
        ["subscribe and read"] = t =>
        {
            t.Fill(2);
            var c = t.Member("a", "t");
            t.Read(c, 2);
            t.Say(c.Assignment, c.Subscription, c.MemberId.Length > 0);
        },
        ["the assignment is empty before a poll"] = t => t.Say(t.Member("a", "t").Assignment),
        ["subscribe to two topics"] = t =>
        {
            var c = t.Consumer();
            c.Subscribe(["t", "m"]);
            t.PollUntil(() => c.Assignment.Count > 0, c);
            t.Say(c.Assignment, c.Subscription.Order());
        },
        ["subscribe to a missing topic"] = t =>
        {
            var c = t.Consumer();
            c.Subscribe("none");
            t.Read(c);
        },
        ["subscribe to a pattern"] = t =>
        {
            t.Fill(1);
            var c = t.Member("a", "^t$");
            t.Read(c);
            t.Say(c.Subscription);
        },
        ["a pause outlives a rebalance"] = t =>
        {
            t.Fill(3);
            var c = t.Consumer();
            c.Subscribe("t");
            t.Read(c);
            c.Pause([T0]);
            c.Subscribe(["t", "m"]);
            t.PollUntil(() => c.Assignment.Count == 4, c);
            t.Try(() => c.Consume(Short * 3));
            c.Resume([T0]);
            t.Read(c);
        },
        ["a subscribed topic is deleted"] = t =>
        {
            t.Fill(1);
            var c = t.Consumer("topic.metadata.refresh.interval.ms=500");
            c.Subscribe("t");
            t.Read(c);
            t.Admin.DeleteTopicsAsync(["t"]).Wait();
            t.Read(c);
        },
        ["seek after an invalid offset"] = t =>
        {
            t.Fill(3);
            var c = t.Consumer("auto.offset.reset=error");
            c.Assign(At(99));
            t.Read(c);
            t.Try(() => c.Seek(At(1)));
            c.Assign(At(1));
            t.Read(c);
        },
        ["subscribe to no topic"] = t => t.Try(() => t.Consumer().Subscribe([])),
        ["subscribe to an empty name"] = t => t.Try(() => t.Consumer().Subscribe("")),
        ["subscribe to another topic"] = t =>
        {
            t.Fill(1);
            t.Fill(1, M[0]);
            var c = t.Member("a", "t");
            t.Read(c);
            c.Subscribe("m");
            t.Read(c);
        },
        ["unsubscribe"] = t =>
        {
            t.Fill(1);
            var c = t.Member("a", "t");
            t.Read(c);
            c.Unsubscribe();
            t.PollUntil(() => c.Assignment.Count == 0, c);
            t.Say(c.Subscription);
        },
        ["subscribe again"] = t =>
        {
            t.Fill(2);
            var c = t.Member("a", "t");
            t.Read(c);
            c.Unsubscribe();
            t.PollUntil(() => c.Assignment.Count == 0, c);
            c.Subscribe("t");
            t.Read(c);
        },
        ["close revokes"] = t =>
        {
            t.Fill(1);
            var c = t.Member("a", "t");
            t.Read(c);
            c.Close();
        },
        ["dispose does not revoke"] = t =>
        {
            t.Fill(1);
            var c = t.Member("a", "t");
            t.Read(c);
            c.Dispose();
            t.Say("end");
        },
        ["the next member continues"] = t =>
        {
            t.Fill(3);
            var a = t.Member("a", "t");
            t.Read(a);
            a.Close();
            t.Read(t.Member("b", "t"));
        },
        ["two members with range"] = t => t.Split("partition.assignment.strategy=range"),
        ["two members with roundrobin"] = t => t.Split("partition.assignment.strategy=roundrobin"),
        ["two members with cooperative-sticky"] = t =>
            t.Split("partition.assignment.strategy=cooperative-sticky"),
        ["two members with the consumer protocol"] = t =>
            t.Split("group.protocol=consumer", "heartbeat.interval.ms="),
        ["a member without partitions"] = t =>
        {
            var a = t.Member("a", "t");
            t.PollUntil(() => a.Assignment.Count == 1, a);
            var b = t.Member("b", "t");
            t.PollUntil(() => t.Lines.Count == 4, a, b);
            t.Say(a.Assignment.Count + b.Assignment.Count);
            t.Lines.RemoveRange(2, 2);
        },
        ["the handler chooses start offsets"] = t =>
        {
            t.Fill(4);
            var c = t.Consumer<string, string>(
                b => b.SetPartitionsAssignedHandler(
                    (_, all) => all.Select(one => new TopicPartitionOffset(one, 3))));
            c.Subscribe("t");
            t.Read(c);
        },
        ["the handler starts at the beginning"] = t =>
        {
            t.Fill(2);
            t.Consumer().Commit([At(2)]);
            var c = t.Consumer<string, string>(
                b => b.SetPartitionsAssignedHandler((_, _) => [At(Offset.Beginning)]));
            c.Subscribe("t");
            t.Read(c);
        },
        ["the assignment inside its handler"] = t =>
        {
            t.Fill(1);
            var c = t.Consumer<string, string>(
                b => b.SetPartitionsAssignedHandler((own, all) => t.Say(own.Assignment, all)));
            c.Subscribe("t");
            t.Read(c);
        },
        ["committed offsets inside the handler"] = t =>
        {
            t.Fill(2);
            t.Consumer().Commit([At(1)]);
            var c = t.Consumer<string, string>(
                b => b.SetPartitionsAssignedHandler((own, all) => t.Say(own.Committed(all, Long))));
            c.Subscribe("t");
            t.Read(c);
        },
        ["revoked partitions have positions"] = t =>
        {
            t.Fill(2, M[1]);
            var c = t.Consumer<string, string>(b => b.SetPartitionsRevokedHandler((_, all) => t.Say(all)));
            c.Subscribe("m");
            t.Read(c, 2);
            c.Close();
        },
        ["commit while partitions are revoked"] = t =>
        {
            t.Fill(2);
            var c = t.Consumer<string, string>(
                b => b.SetPartitionsRevokedHandler((own, _) => t.Try(own.Commit)), Manual);
            c.Subscribe("t");
            t.Read(c);
            c.Close();
            t.SayCommitted();
        },
        ["a handler that throws"] = t =>
        {
            var c = t.Consumer<string, string>(b => b.SetPartitionsAssignedHandler((_, _) => Broken.Throw()));
            c.Subscribe("t");
            t.Try(() => c.Consume());
        },
        ["a poll that comes too late"] = t =>
        {
            t.Fill(2);
            var c = t.Member("a", "t", Manual, "session.timeout.ms=2000", "max.poll.interval.ms=2000");
            t.Read(c);
            t.Sleep(4_000);
            t.Read(c, 2);
        },
        ["a late poll is logged without a further poll"] = t =>
        {
            t.Fill(1);
            var isLogged = false;
            var c = t.Consumer<string, string>(
                b => b.SetLogHandler((_, line) => isLogged |= line.Facility == "MAXPOLL"),
                "log_level=4", "session.timeout.ms=2000", "max.poll.interval.ms=2000");
            c.Subscribe("t");
            t.Read(c);
            for (var i = 0; i < 100 && !isLogged; i++)
            {
                t.Sleep(200);
            }
            t.Say(isLogged);
        },
        ["a commit that comes too late"] = t =>
        {
            t.Fill(2);
            var c = t.Member("a", "t", Manual, "session.timeout.ms=2000", "max.poll.interval.ms=2000");
            t.Read(c);
            t.Sleep(4_000);
            t.Try(c.Commit);
            t.SayCommitted();
        },
        ["a poll that is late before the next heartbeat"] = t =>
        {
            t.Fill(2);
            var c = t.Member("a", "t", Manual, "session.timeout.ms=4000", "max.poll.interval.ms=4000",
                "heartbeat.interval.ms=3500");
            t.Read(c);
            t.Sleep(5_500);
            t.Try(() => c.Commit([At(1)]));
            t.Read(c, 2);
        },
        ["no records after a handler has thrown"] = t =>
        {
            t.Fill(1);
            var c = t.Consumer<string, string>(b => b.SetPartitionsAssignedHandler((_, _) => Broken.Throw()));
            c.Subscribe("t");
            t.Try(() => c.Consume());
            t.ReadNothing(c);
        },
        ["a handler that takes one partition"] = t =>
        {
            t.Fill(1, M[1]);
            var c = t.Consumer<string, string>(
                b => b.SetPartitionsAssignedHandler((_, _) => [new TopicPartitionOffset(M[1], 0)]));
            c.Subscribe("m");
            t.Read(c);
            t.Say(c.Assignment);
        },
        ["the revoked handler after Unsubscribe"] = t =>
        {
            t.Fill(1);
            var c = t.Member("a", "t");
            t.Read(c);
            t.Try(c.Unsubscribe);
            t.Try(() => c.Consume(Short * 3));
        },
        ["a static member returns"] = t =>
        {
            t.Fill(2);
            var a = t.Member("a", "t", "group.instance.id=i");
            t.Read(a);
            a.Close();
            t.Read(t.Member("b", "t", "group.instance.id=i"));
        },
        ["the consumer protocol"] = t =>
        {
            t.Fill(2);
            var c = t.Member("a", "t", "group.protocol=consumer", "heartbeat.interval.ms=");
            t.Read(c, 2);
            c.Close();
            t.SayCommitted();
        },
    };
}
