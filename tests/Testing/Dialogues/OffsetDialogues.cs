using System;
using System.Collections.Generic;
using Confluent.Kafka;
using static Testbed.Tests.Testing.Dialogues.Talk;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Dialogues about storing and committing offsets.</summary>
internal static class OffsetDialogues
{
    public static Dictionary<string, Action<Talk>> All { get; } = new()
    {
        ["commit the position"] = t =>
        {
            var c = t.Assigned(3, Manual);
            t.Read(c, 2);
            t.Try(c.Commit);
            t.SayCommitted();
        },
        ["commit without a record"] = t => t.Try(t.Assigned(1, Manual).Commit),
        ["commit twice"] = t =>
        {
            var c = t.Assigned(2, Manual);
            t.Read(c);
            t.Try(c.Commit);
            t.Try(c.Commit);
        },
        ["commit a record"] = t =>
        {
            var c = t.Assigned(3, Manual);
            c.Commit(c.Consume(Long));
            t.SayCommitted();
        },
        ["commit an end of partition"] = t =>
        {
            var c = t.Assigned(0, "enable.partition.eof=true");
            t.Try(() => c.Commit(c.Consume(Long)));
        },
        ["commit given offsets"] = t =>
        {
            t.Consumer().Commit([At(7)]);
            t.SayCommitted();
        },
        ["commit an earlier offset"] = t =>
        {
            var c = t.Consumer();
            c.Commit([At(7)]);
            c.Commit([At(2)]);
            t.SayCommitted();
        },
        ["commit an empty list"] = t => t.Try(() => t.Consumer().Commit([])),
        ["commit a special offset"] = t => t.Try(() => t.Consumer().Commit([At(Offset.Unset)])),
        ["commit for a missing topic"] = t =>
            t.Try(() => t.Consumer().Commit([new TopicPartitionOffset("none", 0, 1)])),
        ["commit with one of two partitions read"] = t =>
        {
            t.Fill(1, M[1]);
            var c = t.Consumer(Manual);
            c.Assign(M[..2]);
            t.Read(c);
            t.Try(c.Commit);
        },
        ["commit after a seek"] = t =>
        {
            var c = t.Assigned(3, Manual);
            t.Read(c, 3);
            c.Seek(At(1));
            t.Try(c.Commit);
            t.SayCommitted();
        },
        ["commit as a member"] = t =>
        {
            t.Fill(2);
            var c = t.Member("a", "t", Manual);
            t.Read(c);
            t.Try(c.Commit);
        },
        ["commit from outside an active group"] = t =>
        {
            t.Fill(1);
            t.Read(t.Member("a", "t"));
            t.Try(() => t.Consumer().Commit([At(1)]));
        },
        ["nothing is committed at first"] = t => t.SayCommitted(),
        ["committed offsets of the assignment"] = t =>
        {
            var c = t.Assigned(0);
            c.Commit([At(4)]);
            t.Say(c.Committed(Long));
        },
        ["groups have separate offsets"] = t =>
        {
            t.Consumer("group.id=other").Commit([At(7)]);
            t.SayCommitted();
        },
        ["a new consumer starts at the committed offset"] = t =>
        {
            t.Consumer().Commit([At(2)]);
            t.Read(t.Assigned(3));
        },
        ["close commits automatically"] = t =>
        {
            var c = t.Assigned(3);
            t.Read(c, 2);
            c.Close();
            t.SayCommitted();
        },
        ["close of a member commits automatically"] = t =>
        {
            t.Fill(3);
            var c = t.Member("a", "t");
            t.Read(c, 2);
            c.Close();
            t.SayCommitted();
        },
        ["close commits nothing by hand"] = t =>
        {
            var c = t.Assigned(3, Manual);
            t.Read(c, 2);
            c.Close();
            t.SayCommitted();
        },
        ["dispose commits nothing"] = t =>
        {
            var c = t.Assigned(3);
            t.Read(c, 2);
            c.Dispose();
            t.SayCommitted();
        },
        ["unassign commits automatically"] = t =>
        {
            var c = t.Assigned(3);
            t.Read(c);
            c.Unassign();
            t.PollUntil(() => c.Committed([T0], Long)[0].Offset == 1);
            t.SayCommitted();
        },
        ["commits run without polls"] = t =>
        {
            var c = t.Assigned(3, "auto.commit.interval.ms=50");
            t.Read(c, 2);
            t.PollUntil(() => c.Committed(Long)[0].Offset == 2);
            t.SayCommitted();
        },
        ["the handler for commits"] = t =>
        {
            t.Fill(1);
            var c = t.Consumer<string, string>(
                b => b.SetOffsetsCommittedHandler((_, done) => t.Say(done.Offsets, done.Error)),
                "auto.commit.interval.ms=50");
            c.Assign(T0);
            t.PollUntil(() => t.Lines.Count > 0, c);
        },
        ["store a record"] = t =>
        {
            var c = t.Assigned(3, NoStore);
            c.StoreOffset(c.Consume(Long));
            t.Read(c, 2);
            c.Close();
            t.SayCommitted();
        },
        ["store an offset and commit"] = t =>
        {
            var c = t.Assigned(3, NoStore, Manual);
            t.Read(c);
            c.StoreOffset(At(3));
            t.Try(c.Commit);
        },
        ["store a lower offset"] = t =>
        {
            var c = t.Assigned(3, NoStore, Manual);
            t.Read(c);
            c.StoreOffset(At(3));
            c.StoreOffset(At(1));
            t.Try(c.Commit);
        },
        ["nothing stored and nothing committed"] = t =>
        {
            var c = t.Assigned(2, NoStore);
            t.Read(c, 2);
            t.Try(c.Commit);
            c.Close();
            t.SayCommitted();
        },
        ["store while that is automatic"] = t =>
        {
            var c = t.Assigned(1);
            t.Try(() => c.StoreOffset(c.Consume(Long)));
        },
        ["store for an unassigned partition"] = t => t.Try(() => t.Consumer(NoStore).StoreOffset(At(1))),
        ["a failed record is stored too"] = t =>
        {
            t.Fill(1);
            var c = t.Consumer<string, int>(null, Manual);
            c.Assign(T0);
            t.Read(c);
            t.Try(c.Commit);
        },
        ["a commit after a seek back"] = t =>
        {
            var c = t.Assigned(4, Manual);
            t.Read(c, 3);
            t.Try(c.Commit);
            c.Seek(At(0));
            t.Read(c);
            t.Try(c.Commit);
            t.SayCommitted();
        },
        ["a commit below the offset of the previous consumer"] = t =>
        {
            t.Fill(4);
            t.Consumer(Manual).Commit([At(2)]);
            var c = t.Assigned(0, Manual);
            t.Read(c);
            c.Seek(At(0));
            t.Read(c);
            t.Try(c.Commit);
        },
        ["an older offset is stored"] = t =>
        {
            var c = t.Assigned(4, NoStore, "auto.commit.interval.ms=100");
            t.Read(c, 3);
            c.StoreOffset(At(3));
            c.Commit([At(3)]);
            c.StoreOffset(At(1));
            t.Sleep(500);
            t.SayCommitted();
            c.Close();
            t.SayCommitted();
        },
    };
}
