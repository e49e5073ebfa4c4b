using System;
using System.IO;
using System.Linq;
using System.Text;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Runner.Commands.Logs;

/// <summary>
/// Reads the files of a partition directory and verifies them with a <see cref="PartitionCheck"/>. A file
/// that a running broker truncates or deletes meanwhile is reported as harmless (a note), not as a problem.
/// </summary>
internal sealed class PartitionVerifier(PartitionFolder folder, FindingList findings)
{
    private const long RetainedBytesMax = 64 * 1024 * 1024;

    private readonly ByteBuffer _scratch = new(new BufferPool(RetainedBytesMax, poison: false));
    private bool _lacksEpochs;

    /// <summary>The log end offset, according to the batches read.</summary>
    public Offset EndOffset { get; private set; }

    public long BatchCount { get; private set; }

    public void Run()
    {
        var (gapsEnd, cleanedEnd) = (folder.GapsEnd(), folder.CleanedEnd());
        var synced = folder.OffsetIn(OffsetCheckpoint.RecoveryPointFile);
        var check = new PartitionCheck(folder.IsClosedCleanly, gapsEnd, folder, findings, _scratch)
        {
            OwnCleanedEnd = cleanedEnd,
        };
        Guarded(LeaderEpochCheckpoint.FileName, () => CheckEpochs(check));
        for (var i = 0; i < folder.Segments.Count; i++)
        {
            var segment = folder.Segments[i];
            var isLast = i == folder.Segments.Count - 1;
            Guarded(segment.Name, () => CheckSegment(check, segment, isLast));
        }
        if (folder.Segments.Count > 0)
        {
            check.Finish();
        }
        EndOffset = check.EndOffset;
        BatchCount = check.BatchCount;
        // A running broker may have rolled or truncated the log since the directory was listed.
        if (EndOffset < synced
            && !folder.IsClosedCleanly
            && EndOffset < folder.OffsetIn(OffsetCheckpoint.RecoveryPointFile)
            && new PartitionFolder(folder.Folder).Segments.SequenceEqual(folder.Segments))
        {
            findings.Problem(folder.Name, $"ends at offset {EndOffset}, below its recovery point {synced}");
        }
        if (_lacksEpochs && BatchCount > 0)
        {
            var shown = folder.Shown(LeaderEpochCheckpoint.FileName);
            findings.Note(shown, "is missing; it is rebuilt when the log is opened");
        }
        foreach (var file in folder.Files)
        {
            Guarded(file.Name, () => CheckOther(file, cleanedEnd));
        }
    }

    private void CheckEpochs(PartitionCheck check)
    {
        var shown = folder.Shown(LeaderEpochCheckpoint.FileName);
        if (folder.TryRead(LeaderEpochCheckpoint.FileName) is { } bytes)
        {
            check.UseEpochs(shown, Encoding.UTF8.GetString(bytes.Span));
        }
        else
        {
            _lacksEpochs = true;
        }
    }

    /// <summary>
    /// Reads the offset and time indexes before the segment, and the transaction index after it. A running
    /// broker may append meanwhile. In this order, no offset or time index entry points past the bytes read.
    /// The broker writes a transaction index entry after its abort marker. The check therefore tolerates
    /// missing entries at the end of the active segment's index, unless the log was closed cleanly.
    /// </summary>
    private void CheckSegment(PartitionCheck check, LogFileName segment, bool isLast)
    {
        var offsets = folder.TryRead(segment.Stem + ".index");
        var times = folder.TryRead(segment.Stem + ".timeindex");
        using var reader = new ChunkedFileReader(folder.PathOf(segment.Name));
        if (reader.SizeBytes > int.MaxValue)
        {
            findings.Problem(
                folder.Shown(segment.Name), $"has {reader.SizeBytes} bytes, too many for a segment");
            return;
        }
        var inputs = new SegmentInputs(
            folder.Shown(segment.Stem), segment.Offset, reader.SizeBytes, isLast, offsets, times);
        var current = check.Begin(inputs);
        Walk(reader, current.Next, () => current.Position);
        check.FinishSegment(inputs, folder.TryRead(segment.Stem + ".txnindex"));
    }

    private void CheckOther(LogFileName file, Offset? cleanedEnd)
    {
        switch (file.Kind)
        {
            case LogFileKind.MetadataSnapshot:
                using (var reader = new ChunkedFileReader(folder.PathOf(file.Name)))
                {
                    var check = new MetadataSnapshotCheck(
                        folder.Shown(file.Name), reader.SizeBytes, findings, _scratch);
                    Walk(reader, check.Next, () => check.Position);
                }
                break;
            case LogFileKind.Leftover when file.Name != GapMarker.FileName:
                findings.Note(
                    folder.Shown(file.Name), "is a leftover temporary file; the next start cleans it up");
                break;
            case LogFileKind.OffsetIndex or LogFileKind.TimeIndex or LogFileKind.AbortedTransactions
                when !File.Exists(folder.PathOf(file.Stem + ".log")):
                findings.Report(
                    !IsBetweenSegments(file.Offset) || cleanedEnd is null || file.Offset <= cleanedEnd,
                    folder.Shown(file.Name),
                    "belongs to no segment");
                break;
            case LogFileKind.DroppedRecords:
                findings.Note(folder.Shown(file.Name), "has records that this replica has truncated");
                break;
            case LogFileKind.Unknown
                when file.Name.EndsWith(LogFileNames.TornSuffix, StringComparison.Ordinal):
                findings.Note(folder.Shown(file.Name), "has batches that recovery has set aside");
                break;
            case LogFileKind.Unknown
                when !LogFileNames.TryParse(file.Name, LogFileNames.AbortedChecksumSuffix, out _):
                findings.Note(folder.Shown(file.Name), "is not a known type of log file");
                break;
            default:
                break;
        }
    }

    private bool IsBetweenSegments(Offset offset) =>
        folder.Segments.Count > 0
        && offset > folder.Segments[0].Offset
        && offset < folder.Segments[^1].Offset;

    private static void Walk(ChunkedFileReader reader, WindowStep next, Func<long> position)
    {
        var needed = 0;
        WalkStep step;
        do
        {
            step = next(reader.Window(position(), needed));
            needed = step.Kind == WalkKind.NeedMore ? step.SizeBytes : 0;
        }
        while (step.Kind != WalkKind.End);
    }

    /// <summary>
    /// Runs the check of one file. A file that disappears or shrinks is reported as harmless, because a
    /// running broker deletes and truncates files. Any other read error is reported as a problem.
    /// </summary>
    private void Guarded(string file, Action work)
    {
        try
        {
            work();
        }
        catch (Exception gone) when (gone is FileNotFoundException or EndOfStreamException)
        {
            findings.Note(folder.Shown(file), "was changed or deleted while it was read");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            findings.Problem(folder.Shown(file), $"cannot be read: {failure.Message}");
        }
    }
}

/// <summary>Checks the next batch in a buffered part of a file, or asks for more bytes.</summary>
internal delegate WalkStep WindowStep(ReadOnlySpan<byte> window);
