using System.Collections.Generic;

namespace Testbed.Testing.Simulation.Accesses;

/// <summary>The last steps of one thread, for the story of a race.</summary>
internal sealed class AccessTrail
{
    private const int LengthMax = 32;

    private readonly List<MemoryAccess> _accesses = [];    // the oldest first
    private string? _call;

    /// <summary>The thread's number in the story; 0 until the story names it.</summary>
    public int Number { get; set; }

    /// <summary>The thread's number for a strategy; 0 until a strategy could choose it.</summary>
    public int Actor { get; set; }

    public void Add(in MemoryAccess access)
    {
        if (_accesses.Count == LengthMax)
        {
            _accesses.RemoveAt(0);
        }
        _accesses.Add(access);
    }

    /// <summary>Called for a call to Kafka or another server, which begins a new piece of work.</summary>
    public void OnCall(string words)
    {
        _accesses.Clear();
        _call = $"was the one that {words}";
    }

    /// <summary>Whether another thread's access conflicts with one that this thread has just made.</summary>
    public bool ConflictsWith(MemoryAccess access) =>
        access.Site.Kind != AccessKind.Lock && _accesses.Exists(one => one.ConflictsWith(access));

    /// <summary>Describes the step before an access. Prefers a use of the same memory or field.</summary>
    public string Before(MemoryAccess access)
    {
        var field = access.Site.Deed.Split(' ')[^1];
        var same = _accesses.FindLastIndex(one => one.Site.Kind != AccessKind.Lock
            && (one.SharesMemoryWith(access) || one.Site.Deed == $"read {field}"));
        return _accesses.Count > 0
            ? $"{_accesses[same < 0 ? ^1 : same].Site}"
            : _call ?? "started or came back from a wait";
    }
}
