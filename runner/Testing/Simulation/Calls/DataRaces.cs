using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>
/// Observes which tables and keys the services of a run share, and tells each <see cref="CallHold"/> what
/// other connections do meanwhile.
/// </summary>
internal sealed class DataRaces(FailingCalls failing, IReadOnlyList<IRunService> services)
{
    private const long RecentMs = 2_000;    // a write this soon after a read may depend on that read

    private readonly Dictionary<string, HashSet<int>> _users = [];    // the nodes, by table
    private readonly Dictionary<ProcessHost, List<ServiceCall>> _reads = [];    // since the last commit
    private readonly List<CallHold> _holds = [];

    /// <summary>Call before the search sees the call. Sets its basis, and whether it is contended.</summary>
    public void OnBegun(ServiceCall call, DataAccess access)
    {
        var reads = _reads[call.Host] = _reads.GetValueOrDefault(call.Host) ?? [];
        reads.RemoveAll(read => call.BeganAt.MsSince(read.BeganAt) > RecentMs);
        foreach (var table in access.Reads.Concat(access.Writes))
        {
            (_users[table] = _users.GetValueOrDefault(table) ?? []).Add(call.Node);
        }
        call.IsContended = access.Writes.Any(table => _users[table].Count > 1)
            || services.Any(other => other.Host is { } host && host != call.Host
                && host.Process.Entry is { } entry && entry == call.Host.Process.Entry);
        if (access.Writes.Count == 0)
        {
            reads.Add(call);
            return;
        }
        call.Basis = [.. reads.Select(static read => read.Access!)];
        if (access.IsCommit)
        {
            reads.Clear();
        }
    }

    /// <summary>Holds the call, until a rival has changed its data or this time has passed.</summary>
    public CallHold Hold(ServiceCall call, long msMax, JournalEntry told)
    {
        var hold = new CallHold(call, told);
        _holds.Add(hold);
        hold.Ended += () => _holds.Remove(hold);
        hold.EndIn(msMax);
        return hold;
    }

    /// <summary>Called when a server has carried out a call.</summary>
    public void OnAnswered(ServiceCall call, string result) =>
        _holds.ForEach(hold => hold.OnAnswered(call, result));

    /// <summary>Called when a call begins to wait for a lock of the process.</summary>
    public void OnBlocked(ServiceCall? call, ProcessHost owner) =>
        _holds.FindAll(hold => hold.Call.Host == owner).ForEach(hold => hold.OnBlocking(call));

    /// <summary>
    /// Called when a call gives up waiting for a lock. A fault that stops the lock's owner thus troubles this
    /// service too, which may then end.
    /// </summary>
    public void OnWaitTimedOut(ServiceCall? call)
    {
        if (call is not null && failing.IsAnyFaultRecent)
        {
            failing.OnTrouble(call.Node, 0);
        }
    }
}
