using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Node.Groups;

/// <summary>Holds each topic name once for all members of a group that subscribe to it.</summary>
internal sealed class SubscribedNames
{
    private readonly SortedDictionary<string, (string Name, int Count)> _uses = new(StringComparer.Ordinal);
    private Action<string, bool>? _onUsed;

    /// <summary>The names in ordinal order.</summary>
    public IEnumerable<string> All => _uses.Keys;

    /// <summary>The total length of the distinct names.</summary>
    public long Length { get; private set; }

    public bool IsWatched => _onUsed is not null;

    public bool Contains(string name) => _uses.ContainsKey(name);

    /// <summary>Reports each name, now and whenever it gets its first subscriber or loses its last.</summary>
    public void Watch(Action<string, bool> onUsed)
    {
        _onUsed = onUsed;
        foreach (var name in All)
        {
            onUsed(name, true);
        }
    }

    /// <summary>Changes one member's subscription. Returns the new one, made of the shared strings.</summary>
    public List<string> Replace(IReadOnlyList<string>? before, IReadOnlyList<string>? after)
    {
        var shared = new List<string>(after?.Count ?? 0);
        foreach (var name in after ?? [])
        {
            shared.Add(Count(name, 1));
        }
        foreach (var name in before ?? [])
        {
            Count(name, -1);
        }
        return shared;
    }

    private string Count(string given, int change)
    {
        var (name, before) = _uses.GetValueOrDefault(given, (given, 0));
        var after = before + change;
        Invariant.Assert(after >= 0);
        if (before == 0 || after == 0)
        {
            Length += change * name.Length;
            _onUsed?.Invoke(name, after > 0);
        }
        if (after == 0)
        {
            _uses.Remove(name);
        }
        else
        {
            _uses[name] = (name, after);
        }
        return name;
    }
}
