using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Operations;
using Testbed.Tests.Shared;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Runner.Logs;

public sealed class LogVerifyTests(GoldenDirectories golden) : IClassFixture<GoldenDirectories>
{
    [Theory]
    [InlineData("cluster3-clean/data1", "10 partitions, 15 segments, 363 batches; 0 problems, 0 notes")]
    [InlineData("cluster3-clean/data2", "10 partitions, 14 segments, 355 batches; 0 problems, 0 notes")]
    [InlineData("cluster3-clean/data3", "10 partitions, 15 segments, 363 batches; 0 problems, 0 notes")]
    [InlineData("dynamic-quorum/data1", "7 partitions, 11 segments, 186 batches; 0 problems, 0 notes")]
    [InlineData("single-clean/data1", "26 partitions, 58 segments, 835 batches; 0 problems, 19 notes")]
    [InlineData("single-damaged/data1", "7 partitions, 11 segments, 205 batches; 0 problems, 0 notes")]
    [InlineData("single-killed/data1", "7 partitions, 11 segments, 176 batches; 0 problems, 2 notes")]
    [InlineData(
        "single-killed-reopened/data1", "7 partitions, 11 segments, 211 batches; 0 problems, 0 notes")]
    [InlineData("single-clean/data1/txn-0", "1 partition, 5 segments, 99 batches; 0 problems, 0 notes")]
    public async Task What_Kafka_left_is_ok(string directory, string verdict)
    {
        var run = await Invocation.Run("log", "verify", golden.PathOf(directory));

        Assert.Equal("", run.Error);
        Assert.Equal("ok: " + verdict, run.Lines[^1]);
        Assert.Equal(ExitCode.Ok, run.ExitCode);
        Assert.All(run.Lines[..^1], static line => Assert.StartsWith("note ", line));
    }

    [Theory]
    [InlineData(CompressionCodec.None)]
    [InlineData(CompressionCodec.Zstd)]
    public async Task A_record_of_70_MiB_is_no_damage(CompressionCodec codec)
    {
        using var folder = new TemporaryFolder();
        var partition = Directory.CreateDirectory(Path.Combine(folder.Path, "large-0")).FullName;
        var builder = new RecordBatchBuilder(new BufferPool(retainedBytesMax: 0, poison: false));
        builder.Begin(RecordBatchOptions.Default with { Codec = codec, PartitionLeaderEpoch = 0 });
        builder.Append(1, OptionalBytes.Null, new byte[70 * 1024 * 1024]);
        await File.WriteAllBytesAsync(Path.Combine(partition, $"{0:D20}.log"), builder.Build().Memory);

        var run = await Invocation.Run("log", "verify", partition);

        Assert.StartsWith("ok: 1 partition, 1 segment, 1 batch", run.Lines[^1]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Records_that_only_the_journal_has_are_a_problem(bool isInSegment)
    {
        using var folder = new TemporaryFolder();
        var segment = $"t-0/{0:D20}.log";
        var (first, second) = (Batch(baseOffset: 0), Batch(baseOffset: 1));
        var entry = new byte[SyncJournalEntry.SizeOf(segment, second.Length)];
        SyncJournalEntry.Format(entry, segment, new(first.Length, first.Length, Crc: 0), [second]);
        SyncJournalEntry.Seal(entry, generation: 1);
        Directory.CreateDirectory(Path.Combine(folder.Path, "t-0"));
        await File.WriteAllBytesAsync(Path.Combine(folder.Path, SyncJournal.FileName), entry);
        await File.WriteAllBytesAsync(
            Path.Combine(folder.Path, segment), isInSegment ? [.. first, .. second] : first);

        var run = await Invocation.Run("log", "verify", folder.Path);

        Assert.Equal(isInSegment ? ExitCode.Ok : ExitCode.Failed, run.ExitCode);
        Assert.Equal(!isInSegment, run.Lines.Any(line => line.Contains($"has records that {segment} lacks")));
    }

    [Fact]
    public async Task Dropped_records_are_a_note_and_can_be_printed()
    {
        using var folder = new TemporaryFolder();
        var partition = Directory.CreateDirectory(Path.Combine(folder.Path, "t-0")).FullName;
        var dropped = Path.Combine(partition, $"{7:D20}-1{DroppedRecords.Suffix}");
        await File.WriteAllBytesAsync(Path.Combine(partition, $"{0:D20}.log"), Batch(baseOffset: 0));
        await File.WriteAllBytesAsync(dropped, Batch(baseOffset: 7));

        var verify = await Invocation.Run("log", "verify", partition);
        var dump = await Invocation.Run("log", "dump", "--records", dropped);

        Assert.Equal((ExitCode.Ok, ExitCode.Ok), (verify.ExitCode, dump.ExitCode));
        Assert.Contains(verify.Lines, static line => line.Contains("that this replica has truncated"));
        Assert.Single(dump.Lines, static line => line.Contains("value-7"));
    }

    /// <summary>The damage is that of the case's own list, and what followed from it.</summary>
    [Fact]
    public async Task Every_damage_is_told()
    {
        var run = await Invocation.Run("log", "verify", golden.PathOf("single-damaged/before"));

        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Told("problem", "__consumer_offsets-1/00000000000000000000.log: bytes 868 to 1001 are not a valid");
        Told("problem", "__transaction_state-0/00000000000000000000.timeindex: 5 bytes are not a multiple");
        Told("note", "__transaction_state-0/00000000000000000000.index: is missing");
        Told("note", "plain-0/00000000000000000136.log: torn tail");
        Told("note", "plain-0/00000000000000000000.log.cleaned: is a leftover");
        Told("note", "plain-0/00000000000000000777.log.deleted: is a leftover");
        Told("note", "txn-0/00000000000000000270.log: torn tail");
        Told("note", "txn-0/00000000000000000091.snapshot: is missing");
        Told("note", "replication-offset-checkpoint: plain-0 has offset 143, beyond the log's end 136");
        Assert.EndsWith("2 problems, 11 notes", run.Lines[^1]);

        void Told(string level, string text) => Assert.Contains(
            run.Lines, line => line.StartsWith(level) && line.Contains(text));
    }

    [Fact]
    public async Task Findings_and_the_verdict_are_JSON_if_wanted()
    {
        var run = await Invocation.Run("log", "verify", golden.PathOf("single-damaged/before"), "--json");

        var kinds = run.Lines.Select(static line => JsonElement.Parse(line))
            .Select(static each => each.GetProperty("kind").GetString()).ToList();
        Assert.Equal(2, kinds.Count(static kind => kind == "problem"));
        Assert.Equal("verdict", kinds[^1]);
        Assert.Contains("\"ok\":false", run.Lines[^1]);
    }

    [Fact]
    public async Task Nothing_is_changed()
    {
        var before = State();

        await Invocation.Run("log", "verify", golden.PathOf("single-damaged/before"));
        await Invocation.Run(
            "log", "dump", golden.PathOf("single-damaged/before/txn-0"), "--index", "--verify");

        Assert.Equal(before, State());
    }

    [Fact]
    public async Task A_log_that_is_written_to_meanwhile_has_no_problem()
    {
        var partition = Directory.CreateTempSubdirectory("testbed-verify-").FullName;
        foreach (var file in Directory.GetFiles(golden.PathOf("single-killed/data1/txn-0")))
        {
            File.Copy(file, Path.Combine(partition, Path.GetFileName(file)));
        }
        var log = Path.Combine(partition, "00000000000000000270.log");
        using (var writer = new FileStream(log, FileMode.Append, FileAccess.Write, FileShare.ReadWrite))
        {
            writer.Write(File.ReadAllBytes(log).AsSpan(0, 100));
            writer.Flush();
            var run = await Invocation.Run("log", "verify", partition);

            Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
            Assert.Contains("torn tail", run.Text);
        }
        Directory.Delete(partition, recursive: true);
    }

    private List<string> State() =>
        Directory.GetFiles(golden.PathOf("single-damaged/before"), "*", SearchOption.AllDirectories)
            .Order(StringComparer.Ordinal)
            .Select(static path => path + Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)))
                + File.GetLastWriteTimeUtc(path).Ticks)
            .ToList();

    private static byte[] Batch(long baseOffset)
    {
        var builder = new RecordBatchBuilder(new BufferPool(retainedBytesMax: 0, poison: false));
        builder.Begin(RecordBatchOptions.Default with { PartitionLeaderEpoch = 0 });
        builder.Append(1, OptionalBytes.Null, Encoding.UTF8.GetBytes($"value-{baseOffset}"));
        var batch = builder.Build().Memory.ToArray();
        StoredBatch.AssignOffset(batch, new Offset(baseOffset), new LeaderEpoch(0));
        return batch;
    }
}
