using System;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Replication;

namespace Testbed.Node.Tiers;

/// <summary>
/// Keeps the manifest of a tiered partition while this node leads it in one epoch. Followers know nothing of
/// the store: they delete below the leader's local log start offset, which never passes a confirmed manifest.
/// </summary>
/// <remarks>
/// Changes apply to <see cref="Wanted"/>, and one task writes it until it is <see cref="Confirmed"/>. A write
/// that has failed may still take effect, so no change is ever taken back.
/// </remarks>
internal sealed class TierLeader
{
    private const long FirstPauseMs = 100;
    private const long PauseMaxMs = 2_000;

    private readonly TierContext _context;
    private readonly string _folderName;
    private readonly LeaderEpoch _epoch;
    private readonly WaitList _writes;
    private readonly DoublingPause _pause = new(FirstPauseMs, PauseMaxMs);
    private bool _isWriting;
    private int _failureCount;

    public TierLeader(TierContext context, Partition partition, string folderName)
    {
        Invariant.Assert(partition.IsLeader);
        (_context, Partition, _folderName, _epoch) = (context, partition, folderName, partition.Epoch);
        Remote = context.LogOf(folderName, partition.Name.Partition);
        Manifests = new ManifestWriter(context.Store, Remote.Keys, _epoch);
        _writes = new WaitList(context.Shard);
        Reads = new TierReads(this);
        Upkeep = new TierUpkeep(context, this);
    }

    public Partition Partition { get; }

    public RemoteLog Remote { get; }

    public ManifestWriter Manifests { get; }

    public TierReads Reads { get; }

    public TierUpkeep Upkeep { get; }

    /// <summary>The manifest with all changes. Null until the last leader's manifest is read.</summary>
    public TierManifest? Wanted { get; private set; }

    /// <summary>The manifest that clients see. Null until this leader's first one is confirmed.</summary>
    public TierManifest? Confirmed { get; private set; }

    /// <summary>Why the last write of the manifest has failed, or null.</summary>
    public string? Problem { get; private set; }

    public bool IsSaved => Confirmed is not null && ReferenceEquals(Confirmed, Wanted);

    /// <summary>False once the node's metadata has ended this leadership or the topic's folder.</summary>
    public bool IsAssigned => Partition is { IsLeader: true, IsRemoved: false } && Partition.Epoch == _epoch
        && TieredTopics.FolderName(_context.Image, Partition.TopicId) == _folderName;

    /// <summary>Whether this leader may change either tier.</summary>
    public bool IsCurrent =>
        IsAssigned && !Manifests.IsDeposed && !_context.IsStopped && !Partition.Log.IsOffline;

    /// <summary>The log start offset of both tiers together, or None while it is unknown.</summary>
    public Offset Start => Partition.Log.StartOffset is var local && local == Offset.Zero
        ? local
        : Confirmed?.StartBelow(local) ?? Offset.None;

    /// <summary>Replaces <see cref="Wanted"/> with a manifest that was derived from it.</summary>
    public void Change(TierManifest manifest)
    {
        Invariant.Assert(manifest.Start >= Wanted!.Start);
        Invariant.Assert(manifest.End >= Wanted.End);
        Wanted = manifest;
    }

    /// <summary>Begins to read or write the manifest, if that is needed and not under way.</summary>
    public void BeginSave()
    {
        if (!_isWriting && !IsSaved && IsCurrent)
        {
            _ = Write();
        }
    }

    /// <summary>Returns true when all changes are confirmed, and false after the first failure.</summary>
    public async EngineTask<bool> Save()
    {
        var failureCount = _failureCount;
        return await SaveUntil(() => IsSaved || _failureCount > failureCount, Instant.Never)
            && IsSaved && IsCurrent;
    }

    /// <summary>Returns false at the deadline, or when the leadership ends.</summary>
    public async EngineTask<bool> SaveUntil(Func<bool> isSo, Instant deadline)
    {
        while (!isSo())
        {
            BeginSave();
            if (!IsCurrent || !await _writes.Wait(deadline))
            {
                return false;
            }
        }
        return true;
    }

    /// <summary>
    /// Deletes the remote records below an offset. Call this before the local log start offset moves.
    /// Otherwise a later leader could serve the deleted records again.
    /// </summary>
    public async EngineTask<bool> DeleteBelow(Offset start, Instant deadline)
    {
        if (!await SaveUntil(() => Confirmed is not null, deadline) || !IsCurrent)
        {
            return false;
        }
        Change(Wanted!.From(start));
        return await SaveUntil(() => Confirmed!.Start >= start, deadline) && IsCurrent;
    }

    /// <summary>Ends all waits. Call when <see cref="IsAssigned"/> has become false.</summary>
    public void Close() => _writes.WakeAll();

    private async EngineTask Write()
    {
        _isWriting = true;
        if (!_context.Roster.IsVerified)
        {
            await _context.Roster.Check();
        }
        Problem = !_context.Roster.IsVerified ? "the store is not known to be that of this cluster"
            : (Wanted is null ? await Claim() : null) ?? (IsCurrent ? await Confirm(Wanted!) : null);
        if (Problem is null)
        {
            _pause.Reset();
        }
        else
        {
            _context.Shard.Trace.Mark(Manifests.IsDeposed ? "tier-leader-deposed" : "tier-manifest-failed");
            _failureCount++;
            await _context.Shard.Delay(_pause.NextMs());
        }
        _isWriting = false;
        _writes.WakeAll();
    }

    private async EngineTask<string?> Claim()
    {
        var reading = await Manifests.Claim();
        if (reading.Manifest is not { } found || !IsCurrent)
        {
            return reading.Problem;
        }
        var log = Partition.Log;
        var fitted = found.FitTo(log.Epochs, log.StartOffset, Partition.Leading!.EpochStart);
        if (!found.Segments.IsEmpty && fitted.End < found.End)
        {
            _context.Shard.Trace.Emit(new SegmentsAbandoned(Partition.Name, fitted.End, found.End));
        }
        Wanted = fitted.Segments.IsEmpty ? fitted.From(log.StartOffset) : fitted;
        return null;
    }

    private async EngineTask<string?> Confirm(TierManifest manifest)
    {
        var topic = _context.Image.Topic(Partition.TopicId)!;
        var configs = _context.Image.Configs(new ConfigResource(ConfigResourceType.Topic, topic.Name));
        var described = new TieredTopic(topic.Name, topic.Id, topic.Partitions.Count, [.. configs]);
        if (await Manifests.Write(manifest, described) is { } problem)
        {
            return problem;
        }
        var hasMoved = Confirmed?.Start != manifest.Start;
        Confirmed = manifest;
        _context.Shard.Trace.EmitIfListening(
            new ManifestConfirmed(Partition.Name, Remote.Keys, Manifests.Confirmed, manifest));
        if (hasMoved)
        {
            Reads.Announce();
        }
        return null;
    }
}
