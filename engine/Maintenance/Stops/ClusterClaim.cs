using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Wire;

namespace Testbed.Maintenance.Stops;

/// <summary>Lets only one procedure at a time stop a node, and remembers how far it has come.</summary>
/// <remarks>
/// <para>
/// Two procedures could each find that their node may stop, and then stop both. So each one first writes an
/// entry into the metadata log, and reads until it sees that entry. The log has one order, so of two
/// contenders at least one sees the other. That one withdraws, and tries again later.
/// </para>
/// <para>
/// An owner writes a higher beat every few seconds. A contender that has seen the same beat for a whole lease
/// takes over. The owner measures the same time between its own writes, and after a longer gap it no longer
/// relies on the claim. No clocks need to agree. A shell command that is still running a lease after its
/// procedure has lost the cluster cannot be called back.
/// </para>
/// </remarks>
internal sealed class ClusterClaim(ClusterQueries queries, ClaimStore store, string procedure, int node)
{
    private const long BeatMs = 3_000;
    private const int WithdrawMsMax = 2_000;
    private const int RemovalsMax = 3;

    private readonly IShard _shard = queries.Shard;
    private readonly List<ClaimEntry> _written = [];    // one for each name
    private ClaimEntry? _own;
    private Instant _provenAt;    // when the last successful write began
    private bool _hasLapsed;
    private bool _isOver;

    /// <summary>The entry of an interrupted run of this procedure for this node; otherwise null.</summary>
    public ClaimEntry? Inherited { get; private set; }

    /// <summary>Whether nobody else can take over for another half of a lease.</summary>
    public bool IsSafe => !_hasLapsed && _shard.Now.MsSince(_provenAt) < ClaimStore.LeaseMs / 2;

    /// <summary>Makes one attempt. Returns null if it has succeeded, and otherwise the reason.</summary>
    /// <exception cref="MaintenanceException">The cluster does not answer, or denies it.</exception>
    public async EngineTask<string?> TryTake(string owner, Prng random)
    {
        Invariant.Assert(!_isOver);
        var entries = await store.Read();
        var began = _shard.Now;
        if (Rival(entries, owner, began) is { } busy)
        {
            return busy;
        }
        var beat = entries.Concat(_written).Select(static it => it.Beat).Append(0).Max();
        _own = new ClaimEntry(owner, procedure, node, ClaimStep.Preparing) { Beat = beat };
        var error = await Write();
        if (error == ErrorCode.ClusterAuthorizationFailed)
        {
            _own = null;
            throw new MaintenanceException(
                StopCause.Denied,
                "this user may not alter quotas, in which procedures keep their lock. Allow it "
                    + "AlterConfigs and DescribeConfigs on the cluster");
        }
        entries = error == ErrorCode.None ? await ReadOwn() : null;
        if ((entries is null ? "the claim cannot be stored" : Rival(entries, owner, began)) is { } problem)
        {
            await RemoveOwn(except: null);
            await _shard.Delay(random.Below(WithdrawMsMax));
            return problem;
        }
        (_provenAt, _hasLapsed) = (began, false);
        _ = Renew();
        await TakeOver(entries!.FindAll(it => it.Name != _own.Name));
        return null;
    }

    /// <summary>
    /// Stores a step. Returns false if that has failed, as it must while there is no quorum.
    /// </summary>
    public async EngineTask<bool> Note(ClaimStep step, string? detail = null)
    {
        Invariant.Assert(_own is not null);
        Invariant.Assert(!_isOver);
        _own = _own with { Step = step, Detail = detail ?? _own.Detail };
        var isStored = await Write() == ErrorCode.None;
        if (isStored)
        {
            await RemoveOwn(except: _own.Name);
        }
        return isStored;
    }

    /// <summary>Ends the claim. The step of an unfinished procedure stays for its next run.</summary>
    public async EngineTask End(bool isFinished)
    {
        _isOver = true;
        if (_own is null)
        {
            return;
        }
        store.OnEnded(_own.Owner);
        var isKept = isFinished || _own.Step == ClaimStep.Preparing
            || await store.Write(_own with { Owner = ClaimEntry.Nobody }) == ErrorCode.None;
        if (isKept)
        {
            await RemoveOwn(except: null);
        }
    }

    private string? Rival(List<ClaimEntry> entries, string owner, Instant at) =>
        entries.Find(it => it.Owner != owner && store.MayLive(it, at)) is { } rival
            ? $"the procedure {rival.Procedure} works on node {rival.Node}, or was interrupted lately"
            : null;

    /// <summary>
    /// Returns the entries as they are after the latest own write; null if no broker shows it.
    /// </summary>
    private async EngineTask<List<ClaimEntry>?> ReadOwn()
    {
        const long PollMs = 20;
        var deadline = _shard.Now.PlusMs(ClaimStore.LeaseMs / 4);
        while (_shard.Now < deadline)
        {
            var entries = await store.Read();
            if (entries.Contains(_own!))
            {
                return entries;
            }
            await _shard.Delay(PollMs);
        }
        return null;
    }

    /// <summary>
    /// Inherits the own predecessor's step, and leaves the other steps for their procedures.
    /// </summary>
    private async EngineTask TakeOver(List<ClaimEntry> others)
    {
        var earlier = others.FindAll(it => it.Procedure == procedure && it.Node == node);
        Inherited = earlier.Where(static it => it.Step != ClaimStep.Preparing).MaxBy(static it => it.Beat);
        if (Inherited is null || await Note(Inherited.Step, Inherited.Detail))
        {
            _written.AddRange(earlier);
            await RemoveOwn(except: _own!.Name);
        }
        foreach (var entry in others.Except(earlier))
        {
            await store.Disown(entry);
        }
    }

    private async EngineTask Renew()
    {
        await _shard.Delay(BeatMs);
        while (!_isOver && !_hasLapsed)
        {
            await _shard.Delay(await Write() == ErrorCode.None ? BeatMs : ClaimStore.PollMs);
        }
    }

    private async EngineTask<ErrorCode> Write()
    {
        Invariant.Assert(_own is not null);
        var (entry, began) = (_own = _own with { Beat = _own.Beat + 1 }, _shard.Now);
        _written.RemoveAll(it => it.Name == entry.Name);
        _written.Add(entry);
        var error = await store.Write(entry);
        _hasLapsed |= _shard.Now.MsSince(_provenAt) >= ClaimStore.LeaseMs;
        _provenAt = error == ErrorCode.None ? Instant.Max(_provenAt, began) : _provenAt;
        if (_isOver)
        {
            await store.Remove(entry);    // this write may have overtaken the removal
        }
        return error;
    }

    /// <summary>An entry that cannot be removed delays the next procedure by a lease.</summary>
    private async EngineTask RemoveOwn(string? except)
    {
        foreach (var entry in _written.FindAll(it => it.Name != except))
        {
            for (var attempt = 0; attempt < RemovalsMax; attempt++)
            {
                if (await store.Remove(entry) == ErrorCode.None)
                {
                    _written.Remove(entry);
                    break;
                }
            }
        }
    }
}
