using System;
using System.Collections.Generic;
using System.Linq;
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
/// The leader first only reads the manifest, so that it serves records while the store refuses writes.
/// Changes apply to <see cref="Wanted"/>, and one task writes it until it is <see cref="Confirmed"/>. A write
/// that has failed may still take effect, so no change is ever taken back.
/// <para>
/// A leader applies retention only while it hears from a controller, because it could have missed a longer
/// retention.
/// </para>
/// <para>
/// DeleteRecords and retention move the start in the manifest first, and the local one afterwards. If the
/// store refuses the manifest, the leader records the start in the metadata instead, and then deletes the
/// objects below it.
/// </para>
/// </remarks>
internal sealed class TierLeader
{
    public const string LacksMark = "the broker cannot record its progress in the metadata and the store";

    private const string Ended = "the leadership has ended";
    private const long FirstPauseMs = 100;
    private const long PauseMaxMs = 2_000;

    private readonly TierContext _context;
    private readonly WaitList _writes;
    private readonly DoublingPause _pause = new(FirstPauseMs, PauseMaxMs);
    private bool _isWriting;
    private int _failureCount;
    private TierTakeover? _takeover;    // that of the last look, until the claim has succeeded
    private ManifestOrigin _origin;    // of Served
    private Offset _askedStart;    // of retention and DeleteRecords in this epoch
    private Offset _deletedBelow;    // of DeleteRecords alone

    public TierLeader(TierContext context, Partition partition, string folderName)
    {
        Invariant.Assert(partition.IsLeader);
        (_context, Partition, FolderName, Guard) = (context, partition, folderName, context.Guard!);
        Stamp = new TierStamp(partition.Epoch, 0, Guard.Place.Generation);
        Ticket = Guard.Ticket;
        Remote = Own = context.LogOf(Guard.Place.Folder, folderName, partition.Name.Partition);
        Manifests = new ManifestWriter(context.Store, Own.Keys, Stamp);
        _writes = new WaitList(context.Shard);
        Ledger = new PartitionLedger(context, this);
        Reads = new TierReads(this, context.Store);
        Upkeep = new TierUpkeep(context, this);
        Scrub = new TierScrub(this);
    }

    public Partition Partition { get; }

    public string FolderName { get; }

    public PartitionLedger Ledger { get; }

    public TierStamp Stamp { get; }

    public StoreGuard Guard { get; }

    /// <summary>The guard's ticket for the last change.</summary>
    public long Ticket { get; private set; }

    /// <summary>The objects that this leader writes.</summary>
    public RemoteLog Own { get; }

    /// <summary>The objects of <see cref="Served"/>. A copy reads those of its original at first.</summary>
    public RemoteLog Remote { get; private set; }

    public ManifestWriter Manifests { get; }

    public TierReads Reads { get; }

    public TierUpkeep Upkeep { get; }

    public TierScrub Scrub { get; }

    /// <summary>The manifest with all changes. Null until the last leader's manifest is read.</summary>
    public TierManifest? Wanted { get; private set; }

    /// <summary>The manifest that clients see. Null as long as <see cref="Wanted"/>.</summary>
    public TierManifest? Served { get; private set; }

    /// <summary>Null until this leader's first manifest is confirmed.</summary>
    public TierManifest? Confirmed { get; private set; }

    /// <summary>No later leader serves a record below this offset.</summary>
    public Offset DurableStart { get; private set; }

    /// <summary>Each later leader finds the retained records below this offset in the store.</summary>
    public Offset DurableEnd { get; private set; }

    /// <summary>The segments below the ledger's start, which the stored manifest still lists.</summary>
    public List<RemoteSegment> Expired { get; } = [];

    public bool IsCopying =>
        Guard.IsOfCopy && (Served is null ? Ledger.Expected is null : Remote.Keys != Own.Keys);

    /// <summary>Why the last write of the manifest has failed, or null.</summary>
    public string? Problem { get; private set; }

    public bool IsSaved => Confirmed is not null && ReferenceEquals(Confirmed, Wanted);

    /// <summary>False once the node's metadata has ended this leadership, its folder or its guard.</summary>
    public bool IsAssigned => Partition is { IsLeader: true, IsRemoved: false }
        && Partition.Epoch == Stamp.Epoch && Guard.IsCurrent
        && TieredTopics.FolderName(_context.Image, Partition.TopicId) == FolderName;

    /// <summary>True if a conflict or a decision has replaced this object within its leadership.</summary>
    public bool HasSuccessor => !Guard.IsCurrent && Partition.IsLeader && Partition.Epoch == Stamp.Epoch;

    /// <summary>Whether this leader may change either tier.</summary>
    public bool IsCurrent =>
        IsAssigned && !Manifests.IsDeposed && !_context.IsStopped && !Partition.Log.IsOffline;

    /// <summary>The log start offset of both tiers together, or None while it is unknown.</summary>
    public Offset Start => Partition.Log.StartOffset is var local && local == Offset.Zero
        ? local
        : Served?.StartBelow(local) ?? Offset.None;

    /// <summary>The replica changes its role some time after the metadata.</summary>
    public bool IsNewest => IsCurrent && Stamp.Epoch
        == _context.Image.Topic(Partition.TopicId)!.Partitions[Partition.Name.Partition].LeaderEpoch;

    private bool IsClaimed => Served is not null && _takeover is null;

    /// <summary>Replaces <see cref="Wanted"/> with a manifest that was derived from it.</summary>
    public void Change(TierManifest manifest)
    {
        Invariant.Assert(manifest.Start >= Wanted!.Start);
        Invariant.Assert(manifest.End >= Wanted.End);
        _askedStart = manifest.Start > Wanted.Start ? manifest.Start : _askedStart;
        Ticket = ReferenceEquals(manifest, Wanted) ? Ticket : Guard.Ticket;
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
        if (!await SaveUntil(() => Served is not null && !Guard.AwaitsDecision, deadline) || !IsCurrent)
        {
            return false;
        }
        Change(Wanted!.From(start));
        _askedStart = Offset.Max(_askedStart, start);
        _deletedBelow = Offset.Max(_deletedBelow, start);
        return await SaveUntil(() => DurableStart >= start, deadline) && IsCurrent;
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
            : await Look() ?? await Claim() ?? await Confirm(Wanted!);
        if (Problem is null)
        {
            _pause.Reset();
        }
        else
        {
            _context.Shard.Trace.Mark(Manifests.IsDeposed ? "tier-leader-deposed" : "tier-manifest-failed");
            await KeepStartInLedger();
            _failureCount++;
            _writes.WakeAll();
            await _context.Shard.Delay(_pause.NextMs());
        }
        _isWriting = false;
        _writes.WakeAll();
    }

    /// <summary>Another cluster may delete inherited objects, so a failed read repeats the look.</summary>
    private async EngineTask<string?> Look()
    {
        if (IsClaimed
            || (Served is not null && (_origin != ManifestOrigin.Inherited || Reads.Damage is null)))
        {
            return null;
        }
        var takeover = new TierTakeover(_context, this);
        var listing = await _context.Store.ListAll(StoreEntryKind.Objects, Own.Keys.Manifests);
        var problem = await takeover.Read(listing);
        if (problem is not null || !IsCurrent)
        {
            return problem ?? Ended;
        }
        var found = takeover.ForReading();
        (_takeover, _origin) = (takeover, takeover.Origin);
        if (_origin == ManifestOrigin.Own)
        {
            DurableStart = Offset.Min(takeover.LedgerStart, found.Start);
            DurableEnd = takeover.IsConfirmed ? found.End : Offset.Zero;
            Expired.AddRange(takeover.Stored.Segments.Where(it => it.End <= DurableStart));
        }
        Wanted = found.From(_askedStart);
        Serve(found, takeover.Source);
        return null;
    }

    private async EngineTask<string?> Claim()
    {
        if (IsClaimed)
        {
            return null;
        }
        if (!await Guard.Pass(_origin == ManifestOrigin.LaterLeader ? Guard.Ticket : Ticket) || !IsCurrent)
        {
            return LacksMark;
        }
        if (_origin == ManifestOrigin.LaterLeader)
        {
            // Release ed6330b leaves no marks. The new mark has brought the metadata up to date.
            if (IsNewest)
            {
                await Guard.ReportConflict();
            }
            return "the store has objects of a later leader";
        }
        var takeover = new TierTakeover(_context, this) { Reading = _takeover!.Reading };
        var problem = await takeover.Read(await Manifests.Claim());
        if (problem is not null || !IsCurrent)
        {
            return problem ?? Ended;
        }
        var first = await takeover.ForWriting();
        if (first.Manifest is { } manifest)
        {
            Wanted = manifest.From(_origin == ManifestOrigin.Inherited ? _askedStart : Wanted!.Start);
            _takeover = null;
        }
        return first.Problem;
    }

    private async EngineTask<string?> Confirm(TierManifest manifest)
    {
        Invariant.Assert(IsClaimed);
        if (_deletedBelow > DurableStart && _origin == ManifestOrigin.Own)
        {
            await Ledger.WriteStart(manifest.Start);    // tells this deletion from a clone's in a conflict
        }
        if (!await Guard.Pass(Ticket) || !IsCurrent)
        {
            return LacksMark;
        }
        var topic = _context.Image.Topic(Partition.TopicId)!;
        var configs = _context.Image.Configs(new ConfigResource(ConfigResourceType.Topic, topic.Name));
        var described = new TieredTopic(topic.Name, topic.Id, topic.Partitions.Count, [.. configs]);
        _context.Shard.Trace.Mark("tier-manifest-writing");
        if (await Manifests.Write(manifest, described) is { } problem)
        {
            return problem;
        }
        Invariant.Assert(manifest.Start >= DurableStart);
        (Confirmed, DurableStart, DurableEnd) = (manifest, manifest.Start, manifest.End);
        _origin = ManifestOrigin.Own;
        Expired.Clear();
        _context.Shard.Trace.EmitIfListening(
            new ManifestConfirmed(Partition.Name, Own.Keys, Manifests.Confirmed, manifest));
        Serve(manifest, Own);
        return null;
    }

    /// <summary>A full store takes no manifest until objects go, and they go only below a start.</summary>
    private async EngineTask KeepStartInLedger()
    {
        var start = _askedStart;
        if (start > DurableStart && _origin == ManifestOrigin.Own && _context.Store.RefusesWrites
            && StoreLedger.OldBroker(_context.Image) is null
            && await Guard.PassForDeletion(Ticket) && await Ledger.WriteStart(start))
        {
            _context.Shard.Trace.Mark("tier-start-in-ledger");
            DurableStart = start;
            Expired.AddRange(Served!.Segments.Where(it => it.End <= start));
            Serve(Served.From(start), Own);
        }
    }

    private void Serve(TierManifest manifest, RemoteLog source)
    {
        var hasMoved = Served?.Start != manifest.Start;
        (Served, Remote) = (manifest, source);
        if (IsAssigned)
        {
            _context.Shard.Trace.EmitIfListening(
                new ManifestServed(Partition.Name, Own.Keys, Stamp, Guard.HasConflict, manifest));
        }
        if (hasMoved)
        {
            Reads.Announce();
            _writes.WakeAll();
        }
    }
}
