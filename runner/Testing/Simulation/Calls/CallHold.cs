using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>
/// Keeps a write or a commit back until a rival has committed to the same rows, or waits for its locks.
/// Rivals at other rows of the same tables do not end it, but appear in the story.
/// </summary>
/// <param name="call">The held call.</param>
/// <param name="told">The fault's line in the journal.</param>
internal sealed class CallHold(ServiceCall call, JournalEntry told)
{
    private const long AfterCommitMs = 200;     // the rival may need further calls for the same record
    private const long AfterBlockMs = 1_500;    // PostgreSQL looks for a deadlock after a second
    private const int RivalsMax = 3;

    private readonly HashSet<string> _tables = TablesOf(call);
    private readonly HashSet<string> _keys = KeysOf(call);
    private ServiceCall? _lastRead;    // of a rival

    public ServiceCall Call => call;

    public bool IsOver { get; private set; }

    /// <summary>Called once, on the simulator's thread.</summary>
    public Action? Ended { get; set; }

    public void EndIn(long ms) => call.Host.World.At(call.Host.World.Now.PlusMs(ms), End);

    public void OnAnswered(ServiceCall rival, string result)
    {
        var access = rival.Access!;
        if (rival == call || !_tables.Overlaps(access.Reads.Concat(access.Writes)))
        {
            return;
        }
        if (access.IsCommit && _keys.Overlaps(KeysOf(rival)))
        {
            told.Rivals.Clear();
            Tell(_lastRead);
            Tell(rival);
            EndIn(AfterCommitMs);
        }
        else if (result != ServiceCall.NothingFound && (access.IsCommit || told.Rivals.Count > 0))
        {
            Tell(rival);
        }
        _lastRead = access.Writes.Count == 0 ? rival : _lastRead;
    }

    public void OnBlocking(ServiceCall? rival)
    {
        Tell(rival);
        EndIn(AfterBlockMs);
    }

    private static HashSet<string> TablesOf(ServiceCall one) =>
        [.. one.Basis.Append(one.Access!).SelectMany(static access => access.Reads.Concat(access.Writes))];

    /// <summary>The keys of reads are best, because a write also has the new values.</summary>
    private static HashSet<string> KeysOf(ServiceCall one) =>
        one.Basis.SelectMany(static read => read.Keys).ToHashSet() is { Count: > 0 } keys
            ? keys
            : [.. one.Access!.Keys];

    private void Tell(ServiceCall? rival)
    {
        if (rival?.Entry is { } entry && told.Rivals.Count < RivalsMax)
        {
            told.Rivals.Add(entry);
        }
    }

    private void End()
    {
        if (!IsOver)
        {
            IsOver = true;
            Ended?.Invoke();
        }
    }
}
