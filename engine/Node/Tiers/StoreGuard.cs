using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Settings;

namespace Testbed.Node.Tiers;

/// <summary>
/// Decides when a broker may change the cluster's folder in the object store, so that a restored backup or a
/// clone does not destroy objects that another cluster needs.
/// </summary>
/// <remarks>
/// <para>
/// The problem. A backup has the brokers' disks, but not the store. A cluster that starts from Monday's
/// backup on Friday does not know the objects uploaded since, and would replace or delete them. Offsets and
/// leader epochs cannot reveal this, because both clusters count on from the same values.
/// </para>
/// <para>
/// The method. Each broker keeps a counter in two places: in the metadata (the <see cref="StoreLedger"/>),
/// which a backup takes back in time, and in the store, which it does not. In the store, the counter is the
/// name of an empty sentinel object, a <see cref="StoreMark"/>. A mark also has a random token, so two
/// clusters that reach the same number still write different marks. Before a broker writes a claim or a
/// manifest, or deletes a topic's objects, it takes these steps. Changes that wait at the same time share
/// them.
/// </para>
/// <code>
/// 1. Commit the next mark to the ledger.
/// 2. Write that mark to the store.
/// 3. List the marks of all brokers, and go on only if the ledger explains each of them.
/// </code>
/// <para>
/// The ledger explains a broker's last mark and those with lower numbers. Any other mark is another
/// cluster's, and the broker commits a conflict. From then on its cluster leaves the topics' objects
/// unchanged. Brokers also list the marks in each round (remote.log.manager.task.interval.ms), so that an
/// idle cluster notices too.
/// </para>
/// <para>
/// In this example, a cluster and its clone both run, and both want to write a manifest. 7a is the mark with
/// the number 7 and the token a.
/// </para>
/// <code>
///                             original's ledger   clone's ledger   store
/// the disks are copied        7a                  7a               7a
/// the original: steps 1, 2    8b                  7a               7a 8b
/// the clone: steps 1, 2       8b                  8x               7a 8b 8x
/// the clone: step 3           finds 8b, which its ledger lacks, and has a conflict
/// </code>
/// <para>
/// Why it is safe. Each cluster writes before it lists, so the one that lists last sees the other's mark, and
/// at most one goes on. A cluster does not take its own mark for another's, because the ledger gets a mark
/// before the store does, and a broker brings its metadata up to date before it reports a conflict. A broker
/// takes a new number only after it has seen its previous mark in the store. It thus cannot count past
/// another cluster's mark unawares, and a store that is more than one number below the ledger must be an
/// outdated copy, which is a conflict too.
/// </para>
/// <para>
/// The cluster that goes on is the one that wrote first, and that may be the clone. A cluster with a conflict
/// therefore writes a dispute, a mark that stops the other cluster's deletions, also in a later generation. A
/// new process waits some rounds before its first deletion, so that a running original has time for that. If
/// the original is stopped, <see cref="CopiedDisks"/> holds the clone back.
/// </para>
/// <para>
/// A full store takes no mark, but only deletions can make room in it. Each broker therefore keeps some spare
/// marks there, which its ledger lists, and deletes one instead of writing. Another cluster then misses a
/// spare that its own ledger still lists, and has a conflict. A broker that has no spare left deletes without
/// that protection.
/// </para>
/// <para>
/// Only an operator knows which cluster is the original. The <see cref="StoreDecision"/> ends a conflict and
/// begins a new generation, in which the marks count from the start. A conflict or a decision ends this
/// guard, together with the leaders that use it.
/// </para>
/// </remarks>
internal sealed class StoreGuard
{
    /// <summary>The other cluster needs one round to see the first mark, and then disputes it.</summary>
    private const int RoundsBeforeDeletion = 3;

    private readonly TierContext _context;
    private readonly MarkFolder _marks;
    private readonly AsyncLock _turn;
    private bool _isChecking;
    private long _attemptCount;
    private long _passedAttempt;
    private bool _hasSpentSpare;    // since the last stored mark
    private Instant? _deletesFrom;    // null until another cluster could notice this process
    private int _withdrawalCount;
    private object? _currentFor;    // the ledger's entries when the guard was last found current

    public StoreGuard(TierContext context, string folder)
    {
        (_context, HasConflict) = (context, context.Ledger.HasConflict);
        Place = new StorePlace(folder, context.Ledger.Generation);
        IsOfCopy = context.Ledger.Earlier.Any(it => it.Folder != folder);
        _marks = new MarkFolder(context, Place);
        _turn = new AsyncLock(context.Shard);
    }

    public StorePlace Place { get; }

    public bool IsOfCopy { get; }

    /// <summary>True if the store and the ledger differ. The cluster then only reads the store.</summary>
    public bool HasConflict { get; }

    /// <summary>True while a second cluster has a conflict with this one.</summary>
    public bool IsDisputed => !HasConflict && _marks.IsDisputed;

    public bool AwaitsDecision => HasConflict || IsDisputed || _context.Disks.AwaitsDecision;

    /// <summary>Each fetch asks, so the ledger is parsed only after a change.</summary>
    public bool IsCurrent
    {
        get
        {
            var entries = _context.Image.Configs(StoreLedger.Resource);
            if (!ReferenceEquals(entries, _currentFor)
                && _context.Ledger.Generation == Place.Generation
                && _context.Ledger.HasConflict == HasConflict)
            {
                _currentFor = entries;
            }
            return ReferenceEquals(entries, _currentFor);
        }
    }

    /// <summary>Names the next mark. Take it when a change is decided; many changes share a mark.</summary>
    public long Ticket => _attemptCount + 1;

    /// <summary>Whether the store answers, and is known to have only this cluster's records.</summary>
    public bool IsTrusted => IsCurrent && _deletesFrom is not null && _marks.MatchedAt is not null;

    /// <summary>Whether objects may go. A clone waits so long that its original can stop it.</summary>
    public bool MayDelete =>
        IsTrusted && !IsDisputed && _marks.MatchedAt >= _deletesFrom && _context.Disks.AreOwn;

    /// <summary>Returns true once the ticket's mark or a later one is stored.</summary>
    public async EngineTask<bool> Pass(long ticket)
    {
        var next = Ticket;
        if (_passedAttempt < ticket)
        {
            await _turn.Take();
            if (_passedAttempt < ticket && _attemptCount < next && !HasConflict && IsCurrent)
            {
                await Attempt();
            }
            _turn.End();
        }
        return _passedAttempt >= ticket && IsCurrent;
    }

    /// <summary>Like <see cref="Pass"/>, but also works while the store refuses writes.</summary>
    public async EngineTask<bool> PassForDeletion(long ticket)
    {
        if (await Pass(ticket))
        {
            return !IsDisputed;
        }
        await _turn.Take();
        await SpendSpare(keptCount: 0);
        _turn.End();
        return IsTrusted && !IsDisputed && (_hasSpentSpare || _marks.Own.Spares.IsEmpty);
    }

    /// <summary>Called by a leader that has found objects of an epoch that is not over yet.</summary>
    public EngineTask ReportConflict() => _marks.ReportConflict();

    /// <summary>Called in each round, so that an idle broker notices another cluster too.</summary>
    public async EngineTask Check()
    {
        if (_isChecking)
        {
            return;
        }
        _isChecking = true;
        await _turn.Take();
        await (HasConflict ? _marks.Dispute(_context.Ledger.LastConflict!) : Maintain());
        _turn.End();
        _isChecking = false;
    }

    private async EngineTask Maintain()
    {
        // A dispute that was on its way during the decision may arrive after its first deletion.
        if (_withdrawalCount < RoundsBeforeDeletion && await _marks.Withdraw())
        {
            _withdrawalCount++;
        }
        if (!await _marks.Compare())
        {
            return;
        }
        if (_marks.Own.Spares.Length < MarkFolder.SpareCount && await Attempt())
        {
            await _marks.AddSpares();
        }
    }

    private async EngineTask<bool> Attempt()
    {
        Invariant.Assert(_turn.IsTaken);
        Invariant.Assert(!HasConflict);
        _attemptCount++;
        if (await _marks.Advance())
        {
            (_passedAttempt, _hasSpentSpare) = (_attemptCount, false);
            OnNoticeable();
            return true;
        }
        if (_deletesFrom is null)
        {
            await SpendSpare(keptCount: MarkFolder.SpareCount / 2);    // restarts must not use up all
        }
        return false;
    }

    private async EngineTask SpendSpare(int keptCount)
    {
        if (!_hasSpentSpare && !HasConflict && _context.Store.RefusesWrites && await _marks.Compare()
            && !IsDisputed && _marks.Own.Spares.Length > keptCount && await _marks.SpendSpare())
        {
            _context.Shard.Trace.Mark("tier-spare-spent");
            _hasSpentSpare = true;
            OnNoticeable();
        }
    }

    private void OnNoticeable()
    {
        var intervalMs = long.Min(_context.Values().Period(Setting.Tier.TaskIntervalMs), int.MaxValue);
        _deletesFrom ??= _context.Shard.Now.PlusMs(RoundsBeforeDeletion * intervalMs);
    }
}

/// <summary>The store differs from the ledger, or else a second cluster disputes its folder.</summary>
internal readonly record struct StoreConflictFound(string Store, bool Differs) : ITraceEvent
{
    public string Name => "store-conflict-found";

    public void Describe(ITraceFields fields)
    {
        fields.Add("store", Store);
        fields.Add("differs", Differs ? 1 : 0);
    }
}
