using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Node.Tiers;

/// <summary>
/// Reads a tiered partition's objects on its leader, and compares them with their checksums. It passes the
/// cache by, which may still have bytes that the store has lost. The leader replaces a damaged manifest from
/// its memory. It can only report a damaged segment, because the store may have had the last copy.
/// </summary>
internal sealed class TierScrub(TierLeader leader)
{
    private const long ManifestWaitMs = 10_000;

    /// <summary>Further damage shows when these objects are restored, and the scrub runs again.</summary>
    private const int DamageMax = 100;

    private readonly List<(Offset End, PieceAddress Address, RemoteStatus Status)> _damaged = [];

    /// <summary>Describes the first damaged object that still has retained records.</summary>
    public string? Damage => _damaged.Where(it => IsNeeded(it.End, it.Address))
        .Select(
            static it => $"{it.Address.Key} is {(it.Status == RemoteStatus.Missing ? "missing" : "damaged")}")
        .FirstOrDefault();

    private IShard Shard => leader.Own.Shard;

    /// <summary>Returns why it has not read all objects from that offset on; otherwise null.</summary>
    public async EngineTask<string?> Run(Offset from, ScrubPace pace)
    {
        if (!await leader.SaveUntil(() => leader.Served is not null, Shard.Now.PlusMs(ManifestWaitMs)))
        {
            return leader.Problem ?? "its manifest is not read yet";
        }
        var (obstacle, end) = (await CheckManifest(), leader.Served!.End);
        while (from < end && leader.Served.IndexOf(from) is var at && at < leader.Served.Segments.Length)
        {
            var segment = leader.Served.Segments[at];
            if (await CheckSegment(leader.Remote, segment, from, pace) is { } interruption)
            {
                return interruption;
            }
            from = segment.End;
        }
        return obstacle;
    }

    /// <summary>Ends the report of objects that an operator has restored.</summary>
    public async EngineTask CheckAgain()
    {
        _damaged.RemoveAll(it => !IsNeeded(it.End, it.Address));
        while (_damaged is [var first, ..] && await Read(first.Address, first.End) is (RemoteStatus.Ok, _))
        {
            Invariant.Assert(!_damaged.Contains(first));
        }
    }

    /// <summary>
    /// Retention moves the start before it deletes, and a copy leaves its original's objects.
    /// </summary>
    private bool IsNeeded(Offset end, PieceAddress address) =>
        end > leader.Start && address.Key.StartsWith(leader.Remote.Keys.Folder, StringComparison.Ordinal);

    private async EngineTask<string?> CheckSegment(
        RemoteLog remote, RemoteSegment segment, Offset from, ScrubPace pace)
    {
        var (status, index) = await Read(remote.IndexOf(segment), segment.End);
        var blocks = index is null ? [] : BlocksOf(new BlockIndex(index), from, segment.End);
        foreach (var block in blocks.TakeWhile(_ => status != RemoteStatus.Unavailable))
        {
            var end = Offset.Min(block.End, segment.End);
            (status, _) = await Read(remote.BlockOf(segment, block), end);
            if (!await pace(block.SizeBytes, end) || !leader.IsCurrent)
            {
                return "its leader has changed";
            }
        }
        return status == RemoteStatus.Unavailable ? "the object store fails" : null;
    }

    /// <summary>After an unclean election, an object may have blocks above the end of its segment.</summary>
    private static List<SegmentBlock> BlocksOf(BlockIndex index, Offset from, Offset end)
    {
        var (first, last) = (index.IndexOf(from), int.Min(index.IndexOf(end - 1), index.Count - 1));
        return [.. Enumerable.Range(first, int.Max(0, last + 1 - first)).Select(number => index[number])];
    }

    private async EngineTask<(RemoteStatus Status, byte[]? Bytes)> Read(PieceAddress address, Offset end)
    {
        var bytes = new byte[address.SizeBytes];
        var read = await leader.Own.Store.Read(address.Key, address.Position, bytes);
        var status = PieceDownloads.StatusOf(address, bytes, read, address.Position);
        if (status != RemoteStatus.Unavailable)
        {
            _damaged.RemoveAll(it => it.Address == address);
        }
        if (status is RemoteStatus.Damaged or RemoteStatus.Missing
            && IsNeeded(end, address) && _damaged.Count < DamageMax)
        {
            Shard.Trace.Mark("tier-scrub-finds-damage");
            _damaged.Add((end, address, status));
        }
        return (status, status == RemoteStatus.Ok ? bytes : null);
    }

    /// <summary>Only the next leader reads the manifest. One that is being replaced needs no check.</summary>
    private async EngineTask<string?> CheckManifest()
    {
        if (!leader.IsSaved)
        {
            return null;
        }
        var (store, keys, stamp) = (leader.Own.Store, leader.Own.Keys, leader.Manifests.Confirmed);
        var listing = await store.ListAll(StoreEntryKind.Objects, keys.Manifests);
        var entry = listing.Entries.FirstOrDefault(it => it.Key == keys.Manifest(stamp));
        var bytes = new byte[long.Clamp(entry.SizeBytes, 1, Limits.StoredBatchMaxBytes)];
        var read = entry.Key is null ? listing.Result : await store.Read(entry.Key, 0, bytes);
        if (read.Status == StoreStatus.Failed)
        {
            return "the object store fails";
        }
        var isSound = entry.Key is not null && read.IsOk
            && ManifestText.Parse(bytes.AsSpan(0, read.Count)) is not null;
        if (isSound || !leader.IsSaved || leader.Manifests.Confirmed != stamp || !leader.IsNewest)
        {
            return null;
        }
        var words =
            $"{keys.Manifest(stamp)} in {store.Name} is {(entry.Key is null ? "missing" : "damaged")}";
        leader.Change(leader.Wanted! with { });
        if (!await leader.SaveUntil(
            () => leader.Manifests.Confirmed != stamp, Shard.Now.PlusMs(ManifestWaitMs)))
        {
            return $"{words}, and is not replaced yet";
        }
        leader.Partition.Log.LogDir.Repairs.Add(
            RepairKinds.Manifest, $"{words}, so it is written again from memory", leader.Partition.Name);
        return null;
    }
}
