using System;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>Copies byte ranges of files to another log directory, throttled, and syncs them.</summary>
internal sealed class FileCopy(IShard shard, IDisk source, LogDirectory target, ByteRateLimiter pace)
{
    /// <summary>Set to stop a running copy after its current chunk.</summary>
    public bool IsStopped { get; set; }

    /// <summary>Set to ignore the throttle for the final part of the copy, which blocks appends.</summary>
    public bool IsUnthrottled { get; set; }

    /// <summary>The leading bytes of the source that the target omits. Positions shift by as many.</summary>
    public long SkippedBytes { get; init; }

    /// <summary>Decides how much of the target's reserve the copy may take.</summary>
    public SpaceUse Use { get; init; } = SpaceUse.Records;

    /// <summary>
    /// Copies the bytes [<paramref name="start"/>, <paramref name="end"/>) to the same position in the target
    /// file, which must already have <paramref name="start"/> bytes.
    /// </summary>
    public async EngineTask<CopyOutcome> Run(string from, string to, long start, long end)
    {
        var read = await source.Open(from, OpenMode.Existing);
        if (read.File is not { } input)
        {
            return new CopyOutcome(read.Status, IoStatus.Ok);
        }
        var written = await target.Disk.Open(to, start == 0 ? OpenMode.CreateEmpty : OpenMode.OpenOrCreate);
        if (written.File is not { } output)
        {
            source.Close(input);
            return new CopyOutcome(IoStatus.Ok, written.Status);
        }
        var outcome = await Copy(input, output, start, end);
        source.Close(input);
        target.Disk.Close(output);
        return outcome;
    }

    private async EngineTask<CopyOutcome> Copy(IFile input, IFile output, long start, long end)
    {
        var piece = shard.Buffers.Rent((int)Math.Clamp(end - start, 1, shard.Knobs.FileCopyBytes));
        var outcome = default(CopyOutcome);
        for (var at = start; at < end && outcome.IsOk && !IsStopped;)
        {
            var wanted = piece.Memory[..(int)Math.Min(piece.Capacity, end - at)];
            var read = await source.Read(input, at, wanted);
            if (!read.IsOk || read.Count < wanted.Length)
            {
                outcome = new CopyOutcome(read.IsOk ? IoStatus.Failed : read.Status, IoStatus.Ok);
                break;
            }
            // Do not write to a target directory that has failed since the copy started.
            var written = target.IsOffline ? IoStatus.Failed
                : !target.Room.TryTake(Use, wanted.Length) ? IoStatus.NoSpace
                : (await target.Disk.Write(output, at - SkippedBytes, [wanted])).Status;
            outcome = new CopyOutcome(IoStatus.Ok, written);
            at += wanted.Length;
            pace.Spend(wanted.Length);
            await pace.Wait(shard, () => IsStopped || IsUnthrottled || written != IoStatus.Ok);
        }
        piece.Release();
        return outcome.IsOk ? new CopyOutcome(IoStatus.Ok, (await target.Disk.Sync(output)).Status) : outcome;
    }
}

/// <summary>The result of a file copy: the status of the source disk and of the target disk.</summary>
internal readonly record struct CopyOutcome(IoStatus Read, IoStatus Written)
{
    public bool IsOk => Read == IoStatus.Ok && Written == IoStatus.Ok;
}
