using System.Linq;
using Testbed.Node.Controller;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Tiers;

/// <summary>
/// Restored and cloned clusters. Benches with the same seed have the same disks, so each is a copy of the
/// others. They share a bucket, and a bench stands still unless a test runs it.
/// </summary>
public sealed class StoreConflictTests
{
    private const string Conflict = "store-conflict";

    private readonly TieredBench _original = new(count: 3);
    private int _startCount;

    [Theory]
    [InlineData(0, true)]    // a snapshot of a running node
    [InlineData(1, true)]    // the same leader epoch in both
    [InlineData(3, true)]
    [InlineData(1, false)]    // release ed6330b has left no marks
    [InlineData(3, false)]
    public void A_restored_cluster_serves_its_own_records_and_waits_for_a_decision(int starts, bool hasMarks)
    {
        for (var i = 0; i < starts; i++)
        {
            Start(_original);
        }
        Write(_original, "undone", "undone");
        var bucket = _original.Store.Bucket;
        bucket.Keys.Where(key => !hasMarks && key.Contains("/marks/")).ToList()
            .ForEach(key => bucket.Delete(key));
        var keys = _original.TopicKeys.ToList();

        var restored = Start(Copy());
        Write(restored, "a", "b");

        Assert.Equal("0 1 2 a b", restored.ReadAll());
        Assert.Equal([Conflict], restored.Troubles);
        Assert.Equal(ErrorCode.RequestTimedOut, restored.DeleteBelow(1));
        Assert.Equal(keys, restored.TopicKeys);

        Continue(restored, StoreDecision.Original);
        AssertGoesOn(restored, "0 1 2 a b");
        Assert.Equal(2, restored.Node.Node.Tiers.Leaders.Single().Confirmed!.Abandoned.Length);
    }

    [Fact]
    public void Undone_uploads_of_a_topic_without_a_time_limit_go_with_its_records()
    {
        Write(_original, "undone");
        var restored = Start(Copy());
        Assert.Equal(ErrorCode.None, restored.Alter("retention.ms=-1"));
        Continue(restored, StoreDecision.Original);
        Write(restored, "a");
        Assert.Equal(5, restored.SegmentKeys.Count);

        Assert.Equal(ErrorCode.None, restored.DeleteBelow(4));
        Run(restored);

        Assert.Empty(restored.SegmentKeys);
    }

    [Fact]
    public void An_outdated_copy_of_the_store_is_left_alone_until_it_is_complete()
    {
        Write(_original, "a", "b");
        var (bucket, complete) = (_original.Store.Bucket, new SimBucket());
        complete.ReplaceWith(bucket);
        bucket.ReplaceWith(new TieredBench(count: 3).Store.Bucket);

        Write(Start(_original), "c");

        Assert.Equal([Conflict], _original.Troubles);
        Assert.Equal(0, _original.Fetch(3).Records.SizeBytes);    // a consumer must not skip to "c"
        complete.Keys.ToList().ForEach(key => bucket.Put(key, complete.Objects[key]));
        Continue(_original, StoreDecision.Original);
        AssertGoesOn(_original, "0 1 2 a b c");
    }

    [Fact]
    public void The_same_backup_is_restored_twice()
    {
        Write(Start(_original), "undone");
        var first = Start(Copy());
        Continue(first, StoreDecision.Original);
        Write(first, "first");
        Assert.Equal(ErrorCode.None, first.DeleteBelow(1));
        Run(first);

        var second = Start(Copy());
        Write(second, "second");
        Assert.Equal([Conflict], second.Troubles);
        Continue(second, StoreDecision.Original);

        AssertGoesOn(second, "1 2 second");
    }

    [Fact]
    public void An_undone_deletion_of_the_topic_costs_only_the_remote_records()
    {
        _original.DeleteTopic();
        Run(_original);

        var restored = Start(Copy());
        Write(restored, "a");
        Assert.Equal([Conflict], restored.Troubles);
        Continue(restored, StoreDecision.Original);

        AssertGoesOn(restored, "a");
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_clone_deletes_no_topic_of_its_running_original(bool isCloneFirst, bool isFull)
    {
        var (clone, keys) = (Copy(), _original.SegmentKeys);
        if (isFull)
        {
            _original.BreakStore(StoreEffect.Full);
            clone.BreakStore(StoreEffect.Full);
        }
        Run(isCloneFirst ? _original : Start(_original));

        Start(clone).DeleteTopic();
        Run(_original, clone);

        Assert.Equal(keys, _original.SegmentKeys);
        Assert.Equal("0 1 2", _original.ReadAll());
        Assert.Contains(Conflict, _original.Troubles);
        Assert.Contains(Conflict, clone.Troubles);
    }

    [Fact]
    public void A_clone_from_an_archive_deletes_nothing_of_its_stopped_original_before_a_decision()
    {
        var (clone, keys) = (Copy(), _original.SegmentKeys);
        clone.Node.World.Nodes.First().Disks.ToList().ForEach(static disk => disk.UnpackCount++);

        Start(clone).DeleteTopic();
        Start(clone).Node.RunForMs(30_000);

        Assert.Equal(keys, _original.SegmentKeys);
        Assert.Equal([Conflict], clone.Troubles);
        Continue(clone, StoreDecision.Original);
        Run(clone);
        Assert.Empty(clone.Troubles);
        Assert.Empty(clone.SegmentKeys);
    }

    [Fact]
    public void The_original_gets_back_what_a_clone_has_dropped_right_after_its_start()
    {
        var clone = Start(Copy());
        Assert.Equal(ErrorCode.None, clone.DeleteBelow(2));
        Run(_original, clone);

        Continue(_original, StoreDecision.Original);

        Run(_original, clone);
        Assert.Equal([Conflict], clone.Troubles);
        Continue(clone, StoreDecision.Copy);
        AssertGoesOn(_original, "0 1 2");
    }

    [Fact]
    public void A_clone_that_is_declared_the_original_deletes_nothing_while_the_real_one_runs()
    {
        Write(_original, "a");
        var (clone, keys) = (Start(Copy()), _original.SegmentKeys);
        Run(_original, clone);

        clone.Continue(StoreDecision.Original);
        clone.DeleteTopic();
        Run(_original, clone);

        Assert.Equal(keys, _original.SegmentKeys);
        Assert.Equal([Conflict], clone.Troubles);
        Continue(clone, StoreDecision.Copy);
        Continue(_original, StoreDecision.Original);
        AssertGoesOn(_original, "0 1 2 a");
    }

    [Fact]
    public void A_dispute_is_logged_although_a_leader_has_seen_it_first()
    {
        Write(_original, "a");
        var lines = _original.Watch("store-conflict-found");
        Run(Start(Copy()));

        _original.DeleteBelow(1);
        Run(_original);

        Assert.Contains("differs=0", Assert.Single(lines));
    }

    [Fact]
    public void A_copy_names_the_records_that_its_original_has_deleted()
    {
        Assert.Equal(ErrorCode.None, _original.DeleteBelow(2));
        Run(_original);
        var clone = Start(Copy());
        var lines = clone.Watch("remote-records-lost");

        Continue(clone, StoreDecision.Copy);

        AssertGoesOn(clone, "2");
        Assert.Contains("from=0 end=2", Assert.Single(lines));
    }

    [Fact]
    public void A_finished_copy_is_healthy_while_a_new_leader_reads_its_manifest()
    {
        Continue(_original, StoreDecision.Copy);
        _original.BreakStore(StoreEffect.Slow, delayMsMax: 5_000);

        _original.Node.Restart();

        Assert.Null(Assert.Single(_original.Node.Node.Tiers.Leaders).Served);
        Assert.Empty(_original.Troubles);
    }

    [Fact]
    public void A_decision_that_the_metadata_cannot_hold_is_refused()
    {
        var (node, request) = (_original.Node, new UpdateFeaturesRequest { StoreRole = StoreDecision.Copy });
        var connection = node.Connect();
        _original.BreakStore(StoreEffect.Slow, delayMsMax: 5_000);    // saves a takeover for each decision

        var refusal = Enumerable.Range(0, 1_000)
            .Select(_ => node.Ask<UpdateFeaturesResponse>(connection, request, 2))
            .First(static it => it.ErrorCode != ErrorCode.None);

        var count = new StoreLedger(node.Node.Metadata.Image).Earlier.Count();
        Assert.InRange(count, 600, 999);
        Assert.Contains($"no room for more than its {count} decisions", refusal.ErrorMessage);
        Assert.Equal(ErrorCode.None, node.Write(TieredBench.Topic, "a"));
    }

    [Fact]
    public void A_decision_does_not_take_back_an_own_deletion()
    {
        Assert.Equal(ErrorCode.None, Start(_original).DeleteBelow(2));
        Assert.Equal(3, _original.SegmentKeys.Count);

        Continue(_original, StoreDecision.Original);

        AssertGoesOn(_original, "2");
    }

    [Fact]
    public void A_copy_gets_its_own_objects_and_the_original_goes_on_by_itself()
    {
        Write(_original, "original");
        var clone = Start(Copy());
        Write(clone, "clone");

        Continue(clone, StoreDecision.Copy);

        AssertGoesOn(_original, "0 1 2 original");
        _original.DeleteTopic();
        Run(_original);
        Assert.Equal(4, clone.SegmentKeys.Count);
        AssertGoesOn(clone, "0 1 2 clone");
    }

    [Fact]
    public void A_clone_that_was_ahead_keeps_its_uploads_after_the_original_has_taken_over()
    {
        var clone = Start(Copy());
        Write(clone, "clone");
        Write(Start(_original), "original");

        Continue(_original, StoreDecision.Original);
        Continue(clone, StoreDecision.Copy);

        AssertGoesOn(_original, "0 1 2 original");
        AssertGoesOn(clone, "0 1 2 clone");
    }

    [Fact]
    public void Uploaded_segments_that_equal_the_local_ones_are_not_uploaded_again()
    {
        Assert.Equal(ErrorCode.None, _original.Alter("local.retention.ms=-2"));
        Write(_original, "a", "b", "open");
        var keys = _original.SegmentKeys;

        Continue(_original, StoreDecision.Original);

        Assert.Equal(5, keys.Count);
        Assert.Equal(keys, _original.SegmentKeys);
    }

    [Theory]
    [InlineData("start 1-t/0", "", "0 0 5", "0 0 5")]
    [InlineData("start 1-t/0", "0 0 4", "0 0 5", "")]
    [InlineData("start 1-t/0", "", "0 0 f", "")]
    [InlineData("manifest 1-t/0", "", "0 99999999999 1 0 5 a", "")]
    [InlineData("conflict", "", "0 99999999999 a", "")]
    [InlineData("conflict", "", "0 2147483647 a", "")]
    [InlineData("broker 9", "", "a 0 1", "")]
    [InlineData("broker 9", "", "a 0 1 b c", "a 0 1 b c")]
    [InlineData("generation", "", "1", "")]
    public void The_ledger_takes_no_outdated_or_malformed_entry(
        string key, string before, string after, string stored)
    {
        var image = _original.Node.Node.Metadata.Image;
        var draft = new MetadataDraft(image, null!, null!, image.AppliedEnd);

        StoreLedger.Apply(draft, new() { LedgerKey = key, LedgerBefore = before, LedgerAfter = after });

        Assert.Equal(stored, new StoreLedger(draft.Image)[key]);
    }

    [Fact]
    public void Entries_keep_the_text_that_release_5_has_stored()
    {
        var manifest = new RecordedManifest(new(new(2), 3, 1), new(4), new(5), "a");
        var marks = RecordedMarks.Parse("a 1 2 b c d")!;

        Assert.Equal(manifest, RecordedManifest.Parse("1 2 3 4 5 a"));
        Assert.Equal("1 2 3 4 5 a", $"{manifest}");
        Assert.Equal(new RecordedStart(1, 2, new(3)), RecordedStart.Parse("1 2 3"));
        Assert.Equal("1 2 3", $"{RecordedStart.Parse("1 2 3")}");
        Assert.Equal((1, 2L, "b"), (marks.Generation, marks.Number, marks.Token));
        Assert.Equal("a 1 2 b c d", $"{marks}");
    }

    private static void Run(params TieredBench[] benches)
    {
        for (var step = 0; step < 300; step++)
        {
            foreach (var bench in benches)
            {
                Assert.True(bench.Node.World.RunForMs(10), $"{bench.Node.World.Violation}");
            }
        }
    }

    private static void Write(TieredBench bench, params string[] values)
    {
        foreach (var value in values)
        {
            Assert.Equal(ErrorCode.None, bench.Node.Write(TieredBench.Topic, value));
            Run(bench);
        }
    }

    private static void Continue(TieredBench bench, string role)
    {
        bench.Continue(role);
        Run(bench);
    }

    private void AssertGoesOn(TieredBench bench, string values)
    {
        Run(Start(bench));
        Assert.Empty(bench.Troubles);
        Assert.Equal(bench.Log.EndOffset, bench.Log.StartOffset);
        Assert.Equal(values, bench.ReadAll());
    }

    private TieredBench Copy()
    {
        var copy = new TieredBench(count: 3);
        copy.Store.Bucket.ReplaceWith(_original.Store.Bucket);
        return copy;
    }

    /// <summary>Each start has another time. Otherwise two benches would draw the same tokens.</summary>
    private TieredBench Start(TieredBench bench)
    {
        bench.Node.Crash(CrashKind.Process, _ => bench.Node.RunForMs(++_startCount * 10_000));
        return bench;
    }
}
