using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Node.Settings;

namespace Testbed.Node.Tiers;

/// <summary>
/// Does the periodic work of a tiered partition's leader, one turn at a time: applies retention, uploads
/// closed segments, and then deletes what the confirmed manifest makes needless in each tier.
/// </summary>
internal sealed class TierUpkeep(TierContext context, TierLeader leader)
{
    private const long TurnMaxBytes = 1024 * 1024 * 1024;

    private readonly IShard _shard = context.Shard;
    private readonly UploadDelay _delay = new(context.Shard, leader.Partition, context.Store.Name);
    private int _uploadCount;
    private Instant _sweepAt;
    private (Offset Start, int AbandonedCount) _swept;
    private TierStamp _tidied;    // the manifest whose predecessors are deleted
    private (Offset End, Instant At) _lastGrowth;

    /// <summary>Why the last upload has failed, or null.</summary>
    public string? Problem { get; private set; }

    /// <summary>A broker that may use another store, so that local segments must stay.</summary>
    public int? Stranger { get; private set; }

    /// <summary>Describes an object that the manifest lists and the last sweep has not found.</summary>
    public string? Damage { get; private set; }

    /// <summary>A follower deletes only below its leader's start, so its full disk counts too.</summary>
    public bool LacksRoom => IsCopyEnabled && (Partition.Log.LogDir.Room.IsFull
        || Partition.Leading?.Followers.Any(it => it.LacksRoom && IsActive(it.Broker)) == true);

    private Partition Partition => leader.Partition;

    private bool IsCopyEnabled => !Partition.Settings.Get(Setting.Topic.RemoteLogCopyDisable);

    /// <summary>A locked log is moving to another log directory.</summary>
    private bool MayChangeLog => leader.IsCurrent && !Partition.IsLocked;

    /// <summary>Returns true if more segments wait for their upload.</summary>
    public async EngineTask<bool> Run()
    {
        var isFirst = leader.Wanted is null;
        if ((isFirst && !await leader.Save()) || !leader.IsCurrent || !context.Roster.IsVerified)
        {
            return false;
        }
        var wasSaved = leader.IsSaved;
        await ApplyRetention();
        var hasMore = !wasSaved || (IsCopyEnabled && await Upload());
        if (!await leader.Save())
        {
            await MakeRoomWithoutWrites();
            return false;
        }
        await DeleteLocal();
        await DeleteRemote();
        await leader.Scrub.CheckAgain();
        return hasMore;
    }

    /// <summary>
    /// Returns the start offset that retention would leave with these settings; null before the first turn.
    /// </summary>
    public async EngineTask<Offset?> Preview(LogSettings settings)
    {
        if (leader.Wanted is not { End: var uploadedEnd })
        {
            return null;
        }
        var local = await new LocalTier(_shard, Partition.Log).Describe(uploadedEnd, settings.RetentionMs);
        return Retained(local, settings).Start;
    }

    /// <summary>A full store must keep neither its expired objects nor a disk's uploaded segments.</summary>
    private async EngineTask MakeRoomWithoutWrites()
    {
        var expired = leader.Expired.ToList();
        if (leader.IsCurrent && (expired.Count > 0 || LacksRoom)
            && await leader.Guard.PassForDeletion(leader.Ticket) && leader.Guard.MayDelete)
        {
            var objects = expired.SelectMany(leader.Own.Keys.ObjectsOf).Select(key => new StoreEntry(key));
            if ((await context.Store.RemoveAll([.. objects])).IsOk)
            {
                leader.Expired.RemoveAll(expired.ToHashSet().Contains);
            }
        }
        if (leader.Guard.IsTrusted)
        {
            await DeleteLocal();
        }
    }

    private async EngineTask ApplyRetention()
    {
        var log = Partition.Log;
        var local = await new LocalTier(_shard, log).Describe(leader.Wanted!.End, log.Settings.RetentionMs);

        // A leader that is cut off may have missed a longer retention.
        if (leader.IsCurrent && log == Partition.Log && context.HasController()
            && !leader.Guard.AwaitsDecision)
        {
            leader.Change(Retained(local, log.Settings));
        }
    }

    private TierManifest Retained(List<SegmentFacts> local, LogSettings settings) => leader.Wanted!.Retained(
        local,
        RetentionRule.Of(Partition.Log, settings, Partition.HighWatermark, _shard.WallMs, isLocal: false));

    private async EngineTask<bool> Upload()
    {
        var (log, sizeBytes, next) = (Partition.Log, 0L, Offset.Zero);
        var local = new LocalTier(_shard, log);
        for (var i = 0; i < _shard.Knobs.TierUploadsPerTurn && sizeBytes < TurnMaxBytes; i++)
        {
            var dueEnd = LacksRoom ? null : await _delay.DueEnd(Offset.Max(next, leader.Wanted!.End));
            var from = Offset.Max(Offset.Max(next, leader.Wanted!.End), log.StartOffset);
            if (!leader.IsCurrent || !log.IsUsable || from >= dueEnd
                || local.ClosedAt(from) is not { } segment || segment.EndOffset > Partition.LastStableOffset)
            {
                Problem = null;
                return false;
            }
            _shard.Trace.EmitIfListening(new UploadBegan(Partition.Name, segment.BaseOffset));
            var id = leader.Stamp with { Number = ++_uploadCount };
            var upload = new SegmentUpload(leader.Own, log, id, () => leader.IsCurrent);
            var isDone = await upload.Run(from, segment.EndOffset, segment.ModifiedMs);
            Problem = upload.Problem;
            if (!isDone || !leader.IsCurrent)
            {
                _shard.Trace.Mark("tier-upload-given-up");
                _sweepAt = default;
                return false;
            }
            if (upload.Stored is { } stored)
            {
                _shard.Trace.Mark(from > segment.BaseOffset ? "tier-upload-from-inside" : "tier-upload");
                leader.Change(leader.Wanted.With(stored, upload.Epochs));
            }
            (next, sizeBytes) = (segment.EndOffset, sizeBytes + (upload.Stored?.SizeBytes ?? 0));
        }
        return sizeBytes > 0;
    }

    private async EngineTask DeleteLocal()
    {
        if (MayChangeLog && (!context.Roster.HasReceipt || FindStranger() is not null))
        {
            await context.Roster.Check();
        }

        // A manifest in a wrong store must not reach the ledger, because no later leader would find it.
        var isRecorded = MayChangeLog && context.Roster.StrangerAmong(Partition.Leading!.Assignment) is null
            && await leader.Ledger.WriteManifest();
        if (!MayChangeLog || !context.Roster.IsVerified)
        {
            return;
        }
        var local = new LocalTier(_shard, Partition.Log) { LacksRoom = () => LacksRoom };
        Partition.Log.AdvanceStart(Offset.Min(leader.DurableStart, Partition.HighWatermark));
        Stranger = FindStranger();
        var isSafe = isRecorded && Stranger is null && context.Roster.HasReceipt;
        var end = Offset.Max(isSafe ? leader.DurableEnd : Offset.Zero, leader.DurableStart);
        if (await local.DeleteUploaded(Offset.Min(end, Partition.HighWatermark)) > 0)
        {
            _shard.Trace.Mark("tier-local-deleted");
        }
        if (Partition.Log.EndOffset != _lastGrowth.End)
        {
            _lastGrowth = (Partition.Log.EndOffset, _shard.Now);
        }
        if (MayChangeLog && leader.IsSaved)
        {
            var intervalMs = context.Values().Period(Setting.Tier.TaskIntervalMs);
            await local.RollIfExpired(isIdle: _shard.Now.MsSince(_lastGrowth.At) >= intervalMs);
        }
    }

    private bool IsActive(int broker) => context.Image.Broker(new NodeId(broker)) is { IsActive: true };

    private int? FindStranger() => leader.DurableEnd > Partition.Log.StartOffset
        ? context.Roster.StrangerAmong(Partition.Leading!.Assignment)
        : null;

    /// <summary>
    /// Needs a moment at which all changes are confirmed. Otherwise a manifest whose write has failed could
    /// still take effect, and list a segment that the confirmed one lacks.
    /// </summary>
    private async EngineTask DeleteRemote()
    {
        if (!leader.IsSaved || !leader.IsCurrent || !leader.Guard.MayDelete)
        {
            return;
        }
        var (manifest, stamp) = (leader.Confirmed!, leader.Manifests.Confirmed);
        var state = (manifest.Start, manifest.Abandoned.Length);
        if (_shard.Now >= _sweepAt || state != _swept || Damage is not null)
        {
            if (await Sweep(manifest, stamp, StoreEntryKind.Objects)
                && await Sweep(manifest, stamp, StoreEntryKind.Uploads))
            {
                (_sweepAt, _swept, _tidied) = (_shard.Now.PlusMs(_shard.Knobs.TierSweepMs), state, stamp);
            }
        }
        else if (stamp != _tidied && (await context.Store.RemoveAll(leader.Manifests.Outdated)).IsOk)
        {
            _tidied = stamp;
        }
    }

    /// <summary>Removes what this leader or an earlier one has written, and the manifest lacks.</summary>
    private async EngineTask<bool> Sweep(TierManifest manifest, TierStamp stamp, StoreEntryKind kind)
    {
        var keys = leader.Own.Keys;
        var listing = await context.Store.ListAll(kind, keys.Folder);
        if (kind == StoreEntryKind.Objects && listing.Result.IsOk)
        {
            Damage = manifest.Segments.SelectMany(keys.ObjectsOf).Except(listing.Entries.Select(it => it.Key))
                .Select(static key => $"{key} is missing").FirstOrDefault();
        }
        var listed = new HashSet<TierStamp>(manifest.Segments.Concat(manifest.Abandoned).Select(it => it.Id));
        var garbage = listing.Entries.Where(IsGarbage)
            .Concat(leader.Manifests.OutdatedIn(listing.Entries, stamp));
        return listing.Result.IsOk && leader.Guard.MayDelete
            && (await context.Store.RemoveAll([.. garbage])).IsOk;

        bool IsGarbage(StoreEntry entry) => TierKeys.StampOf(entry.Key, keys.Segments) is { } id
            && !id.IsOfLaterLeader(stamp) && (entry.UploadId is not null || !listed.Contains(id));
    }
}
