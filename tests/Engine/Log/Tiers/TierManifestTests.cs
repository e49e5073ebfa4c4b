using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Xunit;

namespace Testbed.Tests.Engine.Log.Tiers;

/// <summary>The decisions about a partition's remote segments, without a store.</summary>
public sealed class TierManifestTests
{
    private static readonly TieredTopic Topic = new("orders", new Uuid(1, 2), 3, [new("a.b", "x y\n%é")]);

    /// <summary>Epoch 1 has the offsets 0 to 25, and epoch 2 the rest up to 30.</summary>
    private static readonly TierManifest Three = TierManifest.Empty
        .With(Segment(0, 10), [Epoch(1, 0)])
        .With(Segment(10, 20), [Epoch(1, 10)])
        .With(Segment(20, 30), [Epoch(1, 20), Epoch(2, 25)]);

    [Fact]
    public void A_manifest_is_read_as_it_was_written()
    {
        var written = Three.From(new(12)) with { Abandoned = [Segment(30, 40)] };

        var (manifest, topic) = ManifestText.Parse(ManifestText.Format(written, Topic))!.Value;

        Assert.Equal(12, manifest.Start.Value);
        Assert.Equal([Segment(10, 20), Segment(20, 30)], manifest.Segments.ToArray());
        Assert.Equal([Epoch(1, 12), Epoch(2, 25)], manifest.Epochs.ToArray());
        Assert.Equal([Segment(30, 40)], manifest.Abandoned.ToArray());
        Assert.Equal(Topic with { Configs = topic.Configs }, topic);
        Assert.Equal(Topic.Configs, topic.Configs);
    }

    [Fact]
    public void Each_changed_byte_and_each_cut_is_noticed()
    {
        var bytes = ManifestText.Format(Three, Topic);
        for (var i = 0; i < bytes.Length; i++)
        {
            var changed = bytes.ToArray();
            changed[i] ^= 1;
            Assert.Null(ManifestText.Parse(changed));
            Assert.Null(ManifestText.Parse(bytes.AsSpan(0, i)));
        }
    }

    /// <summary>The whole log has 1,000 bytes for each ten offsets, although two tiers overlap.</summary>
    [Theory]
    [InlineData(5_001, 0)]
    [InlineData(4_000, 0)]
    [InlineData(3_000, 10)]
    [InlineData(1_000, 30)]
    [InlineData(0, 40)]
    public void Retention_by_size_counts_each_record_once(long retentionBytes, long start)
    {
        SegmentFacts[] local = [Local(10, 20), Local(20, 30), Local(30, 40)];
        Assert.Equal(start, Three.Retained(local, Rule(-1, retentionBytes)).Start.Value);
    }

    [Fact]
    public void A_local_segment_that_is_partly_uploaded_deletes_nothing_early()
    {
        SegmentFacts[] local = [Local(15, 35), Local(35, 40)];
        Assert.Equal(0, Three.Retained(local, Rule(-1, 3_001)).Start.Value);
    }

    [Fact]
    public void Retention_by_time_also_ends_abandoned_segments()
    {
        var manifest = Three with { Abandoned = [Segment(0, 5), Segment(5, 50)] };

        var kept = manifest.Retained([Local(30, 40)], Rule(75, -1));

        Assert.Equal(20, kept.Start.Value);
        Assert.Equal([Segment(5, 50)], kept.Abandoned.ToArray());
    }

    [Fact]
    public void A_segment_that_was_deleted_during_its_upload_is_left_out()
    {
        var manifest = Three.From(new(45));
        Assert.Same(manifest, manifest.With(Segment(30, 40), [Epoch(2, 30)]));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(27)]
    [InlineData(30)]
    public void A_clean_election_keeps_everything(long localStart)
    {
        var own = LeaderEpochs.Of([Epoch(1, 0), Epoch(2, 25), Epoch(3, 30)]);
        own.TruncateFromStart(new(localStart));
        Assert.Same(Three, Three.FitTo(own, new(localStart), new(30)));
    }

    /// <summary>The new leader has epoch 1 up to <paramref name="end"/>, and then its own.</summary>
    [Theory]
    [InlineData(0, 40, 20, 1)]
    [InlineData(0, 15, 10, 2)]
    [InlineData(12, 15, 12, 1)]
    [InlineData(0, 0, 0, 3)]
    public void An_unclean_election_abandons_what_the_leader_does_not_continue(
        long localStart, long end, long keptEnd, int abandonedCount)
    {
        var own = LeaderEpochs.Of([Epoch(1, localStart)]);
        own.Assign(new(3), new(end));

        var fitted = Three.FitTo(own, new(localStart), new(end));

        Assert.Equal((keptEnd, abandonedCount), (fitted.End.Value, fitted.Abandoned.Length));
        Assert.All(fitted.Epochs, static it => Assert.Equal(1, it.Epoch.Value));
    }

    private static EpochStart Epoch(int epoch, long start) => new(new(epoch), new(start));

    private static RemoteSegment Segment(long first, long end) =>
        new(new(new(1), (int)first), new(first), new(end), 100 * (int)(end - first))
        {
            MaxTimestampMs = end, DatedMs = end, IndexBytes = 32, IndexCrc = uint.MaxValue,
        };

    private static SegmentFacts Local(long first, long end) =>
        new(new(first), new(end), 100 * (int)(end - first), end, first);

    private static RetentionRule Rule(long retentionMs, long retentionBytes) => new()
    {
        DeletesByPolicy = true,
        RetentionMs = retentionMs,
        RetentionBytes = retentionBytes,
        LogStart = Offset.Zero,
        HighWatermark = new(40),
        NowMs = 100,
    };
}
