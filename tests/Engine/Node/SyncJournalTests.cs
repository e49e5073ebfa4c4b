using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>Small writes to several partitions, which are durable only in the journal at first.</summary>
public sealed class SyncJournalTests
{
    private const int PartitionCount = 6;
    private const string Segment = "t-0/00000000000000000000.log";

    [Fact]
    public void A_power_cut_loses_no_record_that_only_the_journal_has()
    {
        var replayedCount = 0L;
        for (var seed = 1UL; seed <= 20; seed++)
        {
            var bench = Written(seed, "a", "b");

            bench.Crash(CrashKind.PowerCut);

            Assert.Equal(["first", "a", "b"], bench.Fetched(bench.Connect(), "t"));
            Assert.Empty(DiskOf(bench).Contents(SyncJournal.FileName)!);
            replayedCount += bench.World.Trace.Marks.GetValueOrDefault("journal-entry-replayed");
        }
        Assert.True(replayedCount > 0);
    }

    [Fact]
    public void A_power_cut_loses_nothing_after_the_journal_has_begun_again()
    {
        const int RoundCount = 40;
        var values = Enumerable.Range(0, RoundCount).Select(static i => $"{i}".PadRight(100_000)).ToArray();
        var bench = Written(seed: 1, values);
        var journal = DiskOf(bench).Contents(SyncJournal.FileName)!;
        Assert.InRange(journal.Length, SyncJournal.SizeBytesMax - 1_000_000, SyncJournal.SizeBytesMax);

        bench.Crash(CrashKind.PowerCut);

        Assert.Equal(["first", .. values], bench.Fetched(bench.Connect(), "t"));
    }

    [Fact]
    public void A_clean_stop_leaves_all_records_in_the_segments()
    {
        var bench = Journaled();

        bench.Stop();

        Assert.Empty(DiskOf(bench).Contents(SyncJournal.FileName)!);
        Assert.Equal(DiskOf(bench).Contents(Segment)!.Length, DiskOf(bench).DurableLength(Segment));
    }

    [Fact]
    public void A_deleted_topic_leaves_no_record_in_the_journal()
    {
        var bench = Journaled();

        bench.Ask<DeleteTopicsResponse>(bench.Connect(), NodeBench.Deletion("t"), 6);
        bench.RunForMs(1_000);

        Assert.Empty(DiskOf(bench).Contents(SyncJournal.FileName)!);
    }

    [Theory]
    [InlineData("first", "other")]    // as if Kafka had run since the crash
    [InlineData("another beginning", "other")]    // as if an operator had copied another log there
    public void A_replay_spares_a_segment_with_other_batches(string first, string second)
    {
        var other = new NodeBench(seed: 1);
        other.CreateTopic(other.Connect(), "t", PartitionCount);
        ProduceToAll(other, first);
        ProduceToAll(other, second);
        var bytes = DiskOf(other).Contents(Segment)!;
        var bench = Journaled();

        bench.Crash(CrashKind.Process, _ =>
        {
            bench.World.Damage.Add(DiskOf(bench), bench.World.Now);
            DiskOf(bench).Tamper(Segment, bytes);
        });

        Assert.Equal([first, second], bench.Fetched(bench.Connect(), "t"));
    }

    [Fact]
    public void A_journal_without_space_costs_no_write()
    {
        var bench = Journaled();
        DiskOf(bench).Faults = new RefusedRequests(
            IoStatus.NoSpace, static it => it is { Kind: DiskRequestKind.Write, Path: SyncJournal.FileName });

        ProduceToAll(bench, "b");
        ProduceToAll(bench, "c");
        bench.Crash(CrashKind.PowerCut);

        Assert.Equal(["first", "a", "b", "c"], bench.Fetched(bench.Connect(), "t"));
    }

    [Fact]
    public void An_unreadable_journal_keeps_the_directory_from_serving()
    {
        var bench = Journaled();

        bench.Crash(CrashKind.PowerCut, _ => DiskOf(bench).Faults = new RefusedRequests(
            IoStatus.Failed, static it => it is { Kind: DiskRequestKind.Read, Path: SyncJournal.FileName }));

        Assert.Contains("sync-journal cannot be read", bench.Outcome?.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Damage_to_one_entry_is_noticed_and_spares_the_entries_after_it()
    {
        var journal = DiskOf(Written(seed: 1, "a", "b")).Contents(SyncJournal.FileName)!;
        var whole = JournalContents.Of(journal);

        journal[JournalContents.HeaderBytes + 40] ^= 1;
        var damaged = JournalContents.Of(journal);

        Assert.False(whole.LacksSynced);
        Assert.True(damaged.LacksSynced);
        Assert.Equal(
            whole.Entries.Skip(1).Select(static it => (it.Path, it.Previous)),
            damaged.Entries.Select(static it => (it.Path, it.Previous)));
    }

    [Fact]
    public void No_torn_byte_of_the_header_hides_an_entry()
    {
        var journal = DiskOf(Written(seed: 1, "a", "b")).Contents(SyncJournal.FileName)!;
        var count = JournalContents.Of(journal).Entries.Count;
        for (var position = 0; position < JournalContents.HeaderBytes; position++)
        {
            var torn = journal.ToArray();
            torn[position] ^= 0xFF;

            var contents = JournalContents.Of(torn);

            Assert.Equal(count, contents.Entries.Count);
            Assert.True(contents is { HasHeader: true, LacksSynced: false });
        }
    }

    [Fact]
    public void A_power_cut_alone_never_looks_like_a_damaged_journal()
    {
        for (var seed = 1UL; seed <= 20; seed++)
        {
            var bench = Written(seed, "a");
            bench.Connect().Send(ProduceRequestForAll(bench, new string('b', 2_000)), 9, 0);
            bench.RunForMs((long)seed % 5);

            bench.Crash(CrashKind.PowerCut);

            Assert.DoesNotContain("journal-damaged", bench.World.Trace.Marks.Keys);
        }
    }

    private static SimDisk DiskOf(NodeBench bench) => bench.Machine.Disks[0];

    /// <summary>The record "first" of partition 0 is durable in its segment, "a" in the journal.</summary>
    private static NodeBench Journaled()
    {
        var bench = Written(seed: 1, "a");
        Assert.True(DiskOf(bench).DurableLength(Segment) < DiskOf(bench).Contents(Segment)!.Length);
        return bench;
    }

    private static NodeBench Written(ulong seed, params string[] values)
    {
        var bench = new NodeBench(seed);
        bench.CreateTopic(bench.Connect(), "t", PartitionCount);
        ProduceToAll(bench, "first");
        Array.ForEach(values, value => ProduceToAll(bench, value));
        return bench;
    }

    private static void ProduceToAll(NodeBench bench, string value)
    {
        var response = bench.Ask<ProduceResponse>(bench.Connect(), ProduceRequestForAll(bench, value), 9);
        var results = response.Responses[0].PartitionResponses;
        Assert.All(results, static it => Assert.Equal(ErrorCode.None, it.ErrorCode));
    }

    /// <summary>Partition 0 is written last, so that it shares its sync with others.</summary>
    private static ProduceRequest ProduceRequestForAll(NodeBench bench, string value)
    {
        var request = bench.Produce("t", value, partition: PartitionCount - 1);
        var parts = request.TopicData[0].PartitionData;
        foreach (var index in Enumerable.Range(0, PartitionCount - 1).Reverse())
        {
            parts.Add(bench.Produce("t", value, partition: index).TopicData[0].PartitionData[0]);
        }
        return request;
    }
}
