using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;

namespace Testbed.Node.Tiers;

/// <summary>
/// Keeps a broker's marks in step with the ledger, and compares those of all brokers with it. The
/// <see cref="StoreGuard"/> runs one operation at a time.
/// </summary>
internal sealed class MarkFolder(TierContext context, StorePlace place)
{
    public const int SpareCount = 4;

    private List<StoreMark> _listed = [];

    /// <summary>When the last listing began, if the ledger explains it. Otherwise null.</summary>
    public Instant? MatchedAt { get; private set; }

    public bool IsDisputed { get; private set; }

    public BrokerMarks Own => BrokerMarks.Of(context.Ledger, context.Self.Value);

    private bool IsCurrent =>
        context.Ledger is { HasConflict: false } ledger && ledger.Generation == place.Generation;

    private int Highest => _listed.Select(static it => it.Generation).Append(place.Generation).Max();

    /// <summary>Lists the marks, and reports a conflict. Returns true if the ledger explains them.</summary>
    public async EngineTask<bool> Compare()
    {
        var (before, beganAt) = (context.Ledger, context.Shard.Now);
        var isListed = await List();

        // The write brings this node's metadata up to date, which may explain another broker's new mark.
        if (isListed && Differs() && await Record(Own) && Differs())
        {
            await ReportConflict();
        }
        MatchedAt = isListed && IsCurrent && !Differs() ? beganAt : null;
        return MatchedAt is not null;

        bool Differs() => BrokerMarks.IsStoreAhead(_listed, before, context.Ledger)
            || BrokerMarks.IsStoreOutdated(_listed, before);
    }

    public async EngineTask ReportConflict()
    {
        var conflict = new StoreConflict(place.Generation, Highest, context.Writer.NewToken());
        if (IsCurrent)
        {
            await context.Writer.Write(StoreLedger.ConflictKey, conflict.ToString());
        }
    }

    /// <summary>Stores a new mark. Returns true if the listing after it shows no other cluster.</summary>
    public async EngineTask<bool> Advance()
    {
        // A number that the store has never had could make another cluster's mark look like an old one.
        if (!(IsLastStored() || await Compare()) || !(IsLastStored() || await StoreLast()) || !IsLastStored())
        {
            return false;
        }
        var previous = Own.Last;
        if (!await Record(Own.Next(context.Writer.NewToken())))
        {
            return IsCurrent && context.Writer.IsUnsupported;
        }
        if (!await StoreLast() || !IsCurrent)
        {
            return false;
        }

        // The new mark would hide that the store has just been replaced by an outdated copy.
        if (!_listed.Contains(previous) && _listed.Exists(IsBeforePrevious))
        {
            await ReportConflict();
            return false;
        }

        // No delayed write of the ledger can name one of these objects, because the last write has succeeded.
        _ = Remove(_listed.Where(Own.Replaces));
        return true;

        bool IsLastStored() => MatchedAt is not null && (Own.Last.Number == 0 || _listed.Contains(Own.Last));

        bool IsBeforePrevious(StoreMark mark) =>
            Own.Owns(mark) && mark.Kind == StoreMark.Progress && mark.Number < previous.Number;
    }

    public async EngineTask AddSpares()
    {
        var added = new List<StoreMark>();
        while (Own.Spares.Length + added.Count < SpareCount && _listed.Contains(Own.Last)
            && Own.SpareOf(context.Writer.NewToken()) is var spare && await Put(spare))
        {
            added.Add(spare);
        }
        if (added.Count > 0)
        {
            await Record(Own with { Spares = Own.Spares.AddRange(added) });
        }
    }

    /// <summary>Deletes a spare, which other clusters then miss. Call after <see cref="Compare"/>.</summary>
    public async EngineTask<bool> SpendSpare()
    {
        // Two clusters that do this at the same moment should not choose the same spare.
        var spares = Own.Spares;
        var spare = spares[(int)(long.Abs(context.Shard.WallMs) % spares.Length)];
        return await Record(Own with { Spares = spares.Remove(spare) })
            && (await Remove([spare])).IsOk
            && await Compare();
    }

    /// <summary>
    /// Stops the deletions of the cluster that is ahead. That includes one that an operator has made the
    /// original, because it may be a clone.
    /// </summary>
    public async EngineTask Dispute(StoreConflict conflict)
    {
        if (!await List() || !context.Ledger.HasConflict)
        {
            return;
        }
        var dispute = new StoreMark(StoreMark.Dispute, Highest, 0, 0, conflict.Token);

        // A later generation may be this cluster's own, which ignores the dispute but needs its spares.
        if (!_listed.Contains(dispute)
            && !(await context.Store.Put(dispute.KeyIn(place.Folder), default)).IsOk
            && context.Ledger.HasConflict && Highest == place.Generation)
        {
            await Remove(_listed.Where(static it => it.Kind == StoreMark.Spare));
        }
    }

    /// <summary>Lets the other cluster go on after a decision. Returns false after a failure.</summary>
    public async EngineTask<bool> Withdraw()
    {
        var ledger = context.Ledger;
        if (ledger.LastConflict is not { } conflict
            || ledger.Earlier.FirstOrDefault(it => it.Generation == conflict.Generation) is not { } left)
        {
            return true;
        }
        var listing = await context.Store.ListAll(StoreEntryKind.Objects, StoreMark.FolderIn(left.Folder));
        var own = listing.Entries.Where(it => StoreMark.Parse(it.Key)?.Token == conflict.Token);
        return listing.Result.IsOk && (await context.Store.RemoveAll([.. own])).IsOk;
    }

    private async EngineTask<bool> StoreLast()
    {
        // A store that an operator has given up for an empty one has no spares.
        var isEmptied = !Own.Spares.IsEmpty && !_listed.Exists(Own.Owns);
        return (!isEmptied || await Record(Own with { Spares = [] }))
            && await Put(Own.Last)
            && await Compare();
    }

    private async EngineTask<bool> List()
    {
        var listing = await context.Store.ListAll(StoreEntryKind.Objects, StoreMark.FolderIn(place.Folder));
        if (listing.Result.IsOk)
        {
            _listed = [.. listing.Entries.Select(static it => StoreMark.Parse(it.Key)).OfType<StoreMark>()];
            var wasDisputed = IsDisputed;
            IsDisputed = _listed.Exists(it => it.Kind == StoreMark.Dispute
                && it.Generation == place.Generation && it.Token != context.Ledger.LastConflict?.Token);
            if (IsDisputed && !wasDisputed && IsCurrent)
            {
                context.Shard.Trace.Emit(new StoreConflictFound(context.Store.Name, Differs: false));
            }
        }
        return listing.Result.IsOk;
    }

    private async EngineTask<bool> Record(BrokerMarks own) =>
        IsCurrent
        && await context.Writer.Write(own.Key, own.ToEntry(context.Writer.NewToken()).ToString())
        && IsCurrent;

    private async EngineTask<bool> Put(StoreMark mark) => mark.Generation == place.Generation
        && (await context.Store.Put(mark.KeyIn(place.Folder), default)).IsOk;

    private EngineTask<StoreResult> Remove(IEnumerable<StoreMark> marks) =>
        context.Store.RemoveAll([.. marks.Select(it => new StoreEntry(it.KeyIn(place.Folder)))]);
}
