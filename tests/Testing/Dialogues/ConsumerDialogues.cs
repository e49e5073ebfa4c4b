using System;
using System.Collections.Generic;
using System.Threading;
using Confluent.Kafka;
using Xunit;
using static Testbed.Tests.Testing.Dialogues.Talk;

namespace Testbed.Tests.Testing.Dialogues;

/// <summary>Dialogues about reading, seeking and pausing.</summary>
internal static class ConsumerDialogues
{
    public static Dictionary<string, Action<Talk>> All { get; } = new()
    {
        ["records come in order"] = t =>
        {
            var c = t.Assigned(3);
            t.Read(c, 3);
            t.ReadNothing(c);
        },
        ["an empty partition"] = t => t.ReadNothing(t.Assigned(0)),
        ["a consumer without partitions"] = t =>
        {
            var c = t.Consumer();
            t.ReadNothing(c);
            t.Say(c.Assignment, c.Subscription, c.MemberId);
        },
        ["a record that comes later"] = t =>
        {
            var c = t.Assigned(0);
            t.ReadNothing(c);
            t.Fill(1);
            t.Read(c);
        },
        ["the default is the latest offset"] = t =>
        {
            var c = t.Assigned(2, "auto.offset.reset=", "enable.partition.eof=true");
            t.Read(c);
            t.Fill(1);
            t.Read(c);
        },
        ["no offset and no reset"] = t => t.Read(t.Assigned(2, "auto.offset.reset=error")),
        ["assign at an offset"] = t =>
        {
            t.Fill(4);
            var c = t.Consumer();
            c.Assign(At(2));
            t.Read(c, 2);
        },
        ["assign at the beginning"] = t =>
        {
            t.Fill(2);
            var c = t.Consumer("auto.offset.reset=latest");
            c.Assign(At(Offset.Beginning));
            t.Read(c);
        },
        ["assign at the end"] = t =>
        {
            t.Fill(2);
            var c = t.Consumer("enable.partition.eof=true");
            c.Assign(At(Offset.End));
            t.Read(c);
        },
        ["assign at the stored offset"] = t =>
        {
            var c = t.Assigned(3);
            c.Commit([At(2)]);
            c.Assign(At(Offset.Stored));
            t.Read(c);
        },
        ["assign beyond the end"] = t =>
        {
            t.Fill(2);
            var c = t.Consumer();
            c.Assign(At(50));
            t.Read(c);
        },
        ["assign beyond the end without a reset"] = t =>
        {
            t.Fill(2);
            var c = t.Consumer("auto.offset.reset=error");
            c.Assign(At(50));
            t.Read(c);
        },
        ["assign replaces the assignment"] = t =>
        {
            var c = t.Assigned(1);
            t.Fill(1, M[1]);
            c.Assign(M[1]);
            t.Read(c);
            t.Say(c.Assignment);
        },
        ["unassign"] = t =>
        {
            var c = t.Assigned(2);
            t.Read(c);
            c.Unassign();
            t.ReadNothing(c);
            t.Say(c.Assignment);
        },
        ["incremental assign"] = t =>
        {
            var c = t.Consumer();
            t.Fill(1, M[1]);
            c.IncrementalAssign([T0]);
            c.IncrementalAssign([M[1]]);
            t.Read(c);
            t.Say(c.Assignment);
        },
        ["incremental assign twice"] = t => t.Try(() => t.Assigned(0).IncrementalAssign([T0])),
        ["incremental unassign"] = t =>
        {
            var c = t.Consumer();
            c.Assign(M);
            c.IncrementalUnassign([M[1]]);
            t.Say(c.Assignment);
        },
        ["incremental unassign of another partition"] = t =>
            t.Try(() => t.Assigned(0).IncrementalUnassign([M[1]])),
        ["seek back"] = t =>
        {
            var c = t.Assigned(3);
            t.Read(c, 3);
            c.Seek(At(1));
            t.Read(c, 2);
        },
        ["seek ahead"] = t =>
        {
            var c = t.Assigned(5);
            t.Read(c);
            c.Seek(At(4));
            t.Read(c);
            t.ReadNothing(c);
        },
        ["seek to the record just read"] = t =>
        {
            var c = t.Assigned(2);
            c.Seek(c.Consume(Long).TopicPartitionOffset);
            t.Read(c, 2);
        },
        ["seek to the beginning"] = t =>
        {
            var c = t.Assigned(2);
            t.Read(c, 2);
            c.Seek(At(Offset.Beginning));
            t.Read(c);
        },
        ["seek to the end"] = t =>
        {
            var c = t.Assigned(3, "enable.partition.eof=true");
            t.Read(c);
            c.Seek(At(Offset.End));
            t.Read(c);
        },
        ["seek beyond the end"] = t =>
        {
            var c = t.Assigned(2);
            t.Read(c);
            c.Seek(At(9));
            t.Read(c);
        },
        ["seek in an unassigned partition"] = t => t.Try(() => t.Consumer().Seek(At(0))),
        ["position before and after a record"] = t =>
        {
            var c = t.Assigned(2);
            t.Say(c.Position(T0));
            t.Read(c);
            t.Say(c.Position(T0));
        },
        ["position after a seek"] = t =>
        {
            var c = t.Assigned(3);
            t.Read(c, 3);
            c.Seek(At(1));
            t.Say(c.Position(T0));
        },
        ["position of an unassigned partition"] = t => t.Try(() => t.Consumer().Position(T0)),
        ["pause and resume"] = t =>
        {
            var c = t.Assigned(3);
            t.Read(c);
            c.Pause([T0]);
            t.ReadNothing(c);
            c.Resume([T0]);
            t.Read(c, 2);
        },
        ["pause one of two partitions"] = t =>
        {
            var c = t.Consumer();
            c.Assign(M);
            c.Pause([M[0]]);
            t.Fill(1, M[0]);
            t.Fill(1, M[1]);
            t.Read(c);
            t.ReadNothing(c);
        },
        ["seek while paused"] = t =>
        {
            var c = t.Assigned(3);
            t.Read(c, 2);
            c.Pause([T0]);
            c.Seek(At(0));
            t.ReadNothing(c);
            c.Resume([T0]);
            t.Read(c);
        },
        ["pause an unknown partition"] = t => t.Try(() => t.Consumer().Pause([T0])),
        ["the end of a partition"] = t =>
        {
            var c = t.Assigned(2, "enable.partition.eof=true");
            t.Read(c, 3);
            t.ReadNothing(c);
        },
        ["the end of an empty partition"] = t => t.Read(t.Assigned(0, "enable.partition.eof=true")),
        ["the end is reported again"] = t =>
        {
            var c = t.Assigned(1, "enable.partition.eof=true");
            t.Read(c, 2);
            t.Fill(1);
            t.Read(c, 2);
        },
        ["a cancelled token"] = t => t.Try(() => t.Assigned(0).Consume(new CancellationToken(true))),
        ["a token that is cancelled later"] = t =>
        {
            using var stop = new CancellationTokenSource(Short, t.Time);
            t.Try(() => t.Assigned(0).Consume(stop.Token));
        },
        ["consume with a token"] = t => t.Try(() => t.Assigned(1).Consume(CancellationToken.None)),
        ["watermarks"] = t =>
        {
            t.Fill(3);
            t.Try(() => t.Consumer().QueryWatermarkOffsets(T0, Long));
        },
        ["watermarks of an empty partition"] = t => t.Try(() => t.Consumer().QueryWatermarkOffsets(T0, Long)),
        ["watermarks of a missing partition"] = t =>
            t.Try(() => t.Consumer().QueryWatermarkOffsets(new TopicPartition("t", 4), Short * 3)),
        ["the cached high watermark"] = t =>
        {
            var c = t.Assigned(3);
            t.Say(c.GetWatermarkOffsets(M[0]));
            t.Read(c);
            t.Say(c.GetWatermarkOffsets(T0).High);
        },
        ["the offset for a time"] = t =>
        {
            t.Fill(3);
            t.Try(() => t.Consumer().OffsetsForTimes([new(T0, Stamp(0.5))], Long));
        },
        ["the offset for a time after all records"] = t =>
        {
            t.Fill(3);
            t.Try(() => t.Consumer().OffsetsForTimes([new(T0, Stamp(9))], Long));
        },
        ["the leader epoch of a record"] = t => t.Say(t.Assigned(1).Consume(Long).LeaderEpoch),
        ["a value that cannot be deserialized"] = t =>
        {
            t.Fill(2);
            var c = t.Consumer<string, int>();
            c.Assign(T0);
            t.Read(c);
            t.Say(c.Position(T0));
        },
        ["a key that cannot be deserialized"] = t =>
        {
            t.Fill(1);
            var c = t.Consumer<long, string>();
            c.Assign(T0);
            t.Read(c);
        },
        ["the raw record of a failed deserialization"] = t =>
        {
            t.Fill(1);
            var c = t.Consumer<string, int>();
            c.Assign(T0);
            t.Say(Assert.Throws<ConsumeException>(() => c.Consume(Long)).ConsumerRecord);
        },
        ["ignored keys"] = t =>
        {
            t.Fill(1);
            var c = t.Consumer<Ignore, string>();
            c.Assign(T0);
            t.Read(c);
        },
        ["calls after Close"] = t =>
        {
            var c = t.Assigned(1);
            c.Close();
            t.ReadNothing(c);
            t.Try(c.Commit);
            t.Try(c.Close);
        },
        ["an offset relative to the end"] = t =>
        {
            t.Fill(5);
            var c = t.Consumer();
            c.Assign(At(-2_002));
            t.Read(c);
        },
    };
}
