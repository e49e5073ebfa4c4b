using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Restores;
using Testbed.Operations;

namespace Testbed.Runner.Commands.Restore;

/// <summary>Copies the uploaded records of one partition from an object store into a cluster.</summary>
/// <param name="stored">The partition in the store.</param>
/// <param name="skipsDamage">True to leave out the rest of a segment that is damaged or missing.</param>
internal sealed class PartitionRestore(StoredPartition stored, bool skipsDamage)
{
    private const long PatienceMs = 60_000;
    private const long PauseMs = 500;

    private readonly TierManifest _manifest = stored.Manifest;

    public StoredPartition Stored => stored;

    /// <summary>The stored bytes that are restored. Any thread may read this.</summary>
    public long DoneBytes { get; private set; }

    /// <summary>The offsets [From, End) that were left out because of damage.</summary>
    public List<(long From, long End)> Skipped { get; } = [];

    /// <summary>Call this on the shard of both arguments.</summary>
    public async EngineTask Run(RemoteLog remote, RestoreWriter writer)
    {
        var start = _manifest.StartBelow(_manifest.End).Value;
        var first = await writer.FindStart(start, _manifest.End.Value);
        var (batcher, from) = (new RestoreBatcher(remote.Shard.Buffers, first), long.Max(first, start));
        DoneBytes = _manifest.Segments.Where(it => it.End.Value <= from).Sum(static it => (long)it.SizeBytes);
        while (await Read(remote, new Offset(from)) is { } slice)
        {
            if (slice.Status != RemoteStatus.Ok)
            {
                from = SkipDamage(slice, from);
                continue;
            }
            var pieces = batcher.Add(slice.Records.Span, slice.Aborted, ref from);
            var sizeBytes = slice.Records.Length;
            slice.Release();
            await writer.Append(pieces);
            DoneBytes += sizeBytes;
        }
        await writer.Append(batcher.Finish(_manifest.End.Value));
        await writer.DeleteBelow(start);
    }

    /// <summary>Returns the next batches, the damage that hides them, or null at the end.</summary>
    private async EngineTask<RemoteSlice?> Read(RemoteLog remote, Offset from)
    {
        var (reader, deadline) = (new RemoteReader(remote, _manifest), remote.Shard.Now.PlusMs(PatienceMs));
        while (true)
        {
            var slice = reader.Read(from, _manifest.End, int.MaxValue, atLeastOne: true);
            if (slice is { Status: RemoteStatus.Deferred })
            {
                slice.TryInsist();
                slice = RemoteSlice.Without(null);
            }
            if (slice is not { Status: RemoteStatus.Loading or RemoteStatus.Unavailable })
            {
                return slice;
            }
            if (slice.Status == RemoteStatus.Unavailable && remote.Shard.Now >= deadline)
            {
                throw new CommandException(
                    $"{remote.Store.Name}/{slice.Piece!.Address.Key} cannot be read: {slice.Piece.Problem}");
            }
            await (slice.Status == RemoteStatus.Loading
                ? remote.Wait(slice.Piece)
                : remote.Shard.Delay(PauseMs));
        }
    }

    private long SkipDamage(RemoteSlice slice, long from)
    {
        var key = slice.Piece!.Address.Key;
        var segment = _manifest.Segments.First(it => TierKeys.StampOf(key, stored.Keys.Segments) == it.Id);
        var (first, end) = (long.Max(from, segment.Base.Value), segment.End.Value);
        if (!skipsDamage)
        {
            throw new CommandException(
                $"{key} is {(slice.Status == RemoteStatus.Missing ? "missing" : "damaged")}. Repair it, or "
                + $"add --skip-damaged to go without the offsets {first} to {end - 1}.");
        }
        Skipped.Add((first, end));
        return end;
    }
}
