using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>
/// Replaces old log records with snapshots. A snapshot is written before the records that it covers are
/// deleted, so that a crash cannot lose both. The latest two snapshots and all records after the older
/// snapshot are kept, so that a slightly lagging replica can still fetch records.
/// </summary>
/// <remarks>
/// A leader that meets damage while it serves another replica takes a snapshot at once, and sends that
/// instead. If its snapshot is damaged, it also resigns, at most once in ten minutes.
/// </remarks>
internal sealed class SnapshotKeeper(IShard shard, QuorumLog log, SnapshotStore store)
{
    private readonly BatchMaker _batches = new(shard);

    /// <summary>Keeps older snapshots and records too; null for none.</summary>
    public MetadataRetention? Retention { get; init; }

    /// <summary>
    /// Writes a snapshot and deletes the log below the previous snapshot, <paramref name="last"/> (default if
    /// none). Returns false on a disk error or if a newer snapshot was fetched meanwhile.
    /// </summary>
    public async EngineTask<bool> Take(
        MetadataSnapshot snapshot, SnapshotId last, Func<IMetadataRecord, short> versionOf)
    {
        if (!await Write(snapshot, versionOf))
        {
            return false;
        }
        var start = Retention is null
            ? last.End
            : Retention.FirstKept(await store.ListFiles(), last.End, shard.WallMs);
        if (start > log.Start)
        {
            Invariant.Assert(start < snapshot.Id.End);
            await DeleteBelow(start);
        }
        return true;
    }

    /// <summary>Writes a snapshot, and replaces a file with the same id at once.</summary>
    public async EngineTask<bool> Write(MetadataSnapshot snapshot, Func<IMetadataRecord, short> versionOf)
    {
        var status = await store.Write(snapshot.Id, snapshot.Write(_batches, versionOf));

        // Installing a newer snapshot may have deleted the partial file.
        var isSuperseded = status == IoStatus.NotFound && log.Start >= snapshot.Id.End;
        return !isSuperseded && log.Check(status);
    }

    public async EngineTask<bool> WriteBootstrap(
        MetadataSnapshot first, Func<IMetadataRecord, short> versionOf) =>
        log.Check(await store.WriteBootstrap(first.Write(_batches, versionOf)));

    /// <summary>Deletes the segments and the snapshots below the end of a durable snapshot.</summary>
    public async EngineTask DeleteBelow(Offset start)
    {
        await log.Trim(start, shard.WallMs);
        await store.DeleteBelow(start);
    }

    /// <summary>Reads all segments and snapshots, and returns the first damage.</summary>
    /// <param name="latest">
    /// Returns the snapshot that the log depends on. It changes during the reads.
    /// </param>
    public async EngineTask<MetadataDamage?> FindDamage(Func<SnapshotId> latest)
    {
        if (await log.FindDamage(shard) is { } words)
        {
            return new(words);
        }
        var needed = latest();
        foreach (var id in (await store.List() ?? []).Union(needed == default ? [] : [needed]))
        {
            var read = await store.Read(id, 0, int.MaxValue);
            if (read is { } whole ? !MetadataSnapshot.IsWhole(whole.Bytes) : id == latest())
            {
                return new(
                    $"the snapshot {id} in {log.Place} {(read is null ? "cannot be read" : "is damaged")}");
            }
        }
        return await store.ReadBootstrap() is { } bytes && !MetadataSnapshot.IsWhole(bytes)
            ? new($"bootstrap.checkpoint in {log.Place} is damaged") { IsOfBootstrap = true }
            : null;
    }

    public async EngineTask Keep(StoreSnapshotPart part) =>
        log.Check(await store.WritePart(part.Snapshot, part.Position, part.Bytes));

    /// <summary>
    /// Replaces the whole log with a fetched snapshot. Returns null if the snapshot is invalid or the disk
    /// fails.
    /// </summary>
    public async EngineTask<MetadataSnapshot?> Install(SnapshotId id)
    {
        // Validate before the rename, because the next startup trusts any file with the final name.
        if (await store.ReadPart(id) is not { } bytes
            || MetadataSnapshot.TryRead(id, bytes) is not { } snapshot
            || !log.Check(await store.Finish(id))
            || await log.Empty(id.End) != IoStatus.Ok)
        {
            return null;
        }
        await store.DeleteBelow(id.End);
        return snapshot;
    }

    public async EngineTask<bool> IsDamaged(SnapshotId id) =>
        await store.Read(id, 0, int.MaxValue) is { } whole && !MetadataSnapshot.IsWhole(whole.Bytes);

    /// <summary>Builds a FetchSnapshot response with the next chunk or an error.</summary>
    public async EngineTask<QuorumResponse> Read(FetchSnapshotCall call, QuorumResponse plain)
    {
        if (call.Position < 0)
        {
            return plain with { Error = ErrorCode.PositionOutOfRange };
        }
        if (await store.Read(call.Snapshot, call.Position, shard.Knobs.SnapshotChunkBytes) is not { } part)
        {
            return plain with { Error = ErrorCode.SnapshotNotFound };
        }
        return part.Bytes.Length == 0
            ? plain with { Error = ErrorCode.PositionOutOfRange }
            : new QuorumSnapshotResponse(
                plain.Epoch, plain.Leader, call.Snapshot, part.SizeBytes, call.Position, part.Bytes);
    }
}

/// <summary>A file of the metadata log that a start could not read.</summary>
internal sealed record MetadataDamage(string Words)
{
    /// <summary>True for the first records of a cluster, which no later snapshot replaces.</summary>
    public bool IsOfBootstrap { get; init; }
}
