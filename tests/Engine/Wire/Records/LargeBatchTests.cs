using System;
using Testbed.Compression;
using Testbed.Tests.Engine.Compression;
using Testbed.Wire;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Engine.Wire.Records;

/// <summary>Batches whose records are too large to be in memory together.</summary>
public sealed class LargeBatchTests
{
    /// <summary>max.message.bytes is about the batch as it is stored, whatever it unpacks to.</summary>
    [Fact]
    public void A_record_of_70_MiB_is_accepted_in_a_small_batch_and_takes_bounded_memory()
    {
        var batch = Batches.Of(
            new RecordBatchOptions { Codec = CompressionCodec.Gzip },
            new SampleRecord(Batches.TimeMs, [1], new byte[70 * 1024 * 1024]));
        Assert.InRange(batch.Length, 1, ProduceRules.Default.MaxMessageBytes);
        var rules = new ProduceRules { UnpackedAtOnceMaxBytes = 1024 * 1024 };
        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.True(Judging.Of(batch, rules).IsOk);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 8 * 1024 * 1024);
        Assert.True(Judging.Of(batch).IsOk);
        Assert.True(Judging.Of(batch, new ProduceRules { IsCompacted = true }).IsOk);
    }

    [Theory]
    [MemberData(nameof(AllCodecs.Packing), MemberType = typeof(AllCodecs))]
    public void Records_that_are_not_in_memory_together_are_checked_all_the_same(CompressionCodec codec)
    {
        var rules = new ProduceRules
        {
            IsCompacted = true,
            UnpackedAtOnceMaxBytes = 64 * 1024,
            Codec = CompressionCodec.Gzip,
        };
        var small = new SampleRecord(Batches.TimeMs, "k", "v");
        var large = new SampleRecord(Batches.TimeMs + 1, [1], new byte[1_000_000]);
        var options = new RecordBatchOptions { Codec = codec };
        var facts = Judging.Of(Batches.Of(options, small, large, small), rules).Facts;
        Assert.Equal((3, Batches.TimeMs + 1, 1), (
            facts.RecordsCount, facts.MaxTimestampMs, facts.MaxTimestampOffsetDelta));
        Assert.False(facts.NeedsReencode);    // that would take all records at once

        var withoutKey = new SampleRecord(Batches.TimeMs, (byte[]?)null, new byte[1_000_000]);
        var verdict = Judging.Of(Batches.Of(options, small, large, withoutKey), rules);
        Assert.Equal(ErrorCode.InvalidRecord, verdict.Error);
        Assert.Equal(2, Assert.Single(verdict.RecordErrors).BatchIndex);
    }
}
