using System;
using System.Collections.Generic;
using System.Collections.Immutable;

namespace Testbed.Node.Controller;

/// <summary>
/// A sorted set that finds a range of its entries in logarithmic time. A copy shares all entries with its
/// original, and either can change without affecting the other.
/// </summary>
internal sealed class ImageIndex<T>
    where T : struct, IComparable<T>
{
    private ImmutableSortedSet<T>.Builder? _sorted;

    // The entries until the first use. Sorting a snapshot's entries at once is faster than inserting each.
    private List<T>? _unsorted;

    private ImmutableSortedSet<T>.Builder Entries
    {
        get
        {
            _sorted ??= ImmutableSortedSet.CreateRange(_unsorted ?? []).ToBuilder();
            _unsorted = null;
            return _sorted;
        }
    }

    public int Count => Entries.Count;

    public ImageIndex<T> Copy() => new() { _sorted = Entries.ToImmutable().ToBuilder() };

    public void Add(T entry)
    {
        if (_sorted is null)
        {
            (_unsorted ??= []).Add(entry);
            return;
        }
        _sorted.Add(entry);
    }

    public void Remove(T entry) => Entries.Remove(entry);

    public int CountBelow(T entry) => Entries.IndexOf(entry) is var found && found < 0 ? ~found : found;

    /// <summary>Returns the entries that are not below <paramref name="first"/>, in order.</summary>
    public IEnumerable<T> From(T first)
    {
        var entries = Entries;
        for (var i = CountBelow(first); i < entries.Count; i++)
        {
            yield return entries[i];
        }
    }
}

/// <summary>A replica, ordered by broker, topic name and partition.</summary>
internal readonly record struct ReplicaEntry(int Broker, string Topic, int Index) : IComparable<ReplicaEntry>
{
    public int CompareTo(ReplicaEntry other) =>
        Broker != other.Broker ? Broker.CompareTo(other.Broker)
        : string.CompareOrdinal(Topic, other.Topic) is not 0 and var order ? order
        : Index.CompareTo(other.Index);
}

/// <summary>A topic name, ordered so that names which may collide are neighbours.</summary>
internal readonly record struct NameEntry(string Folded, string Name) : IComparable<NameEntry>
{
    public static NameEntry Of(string name) => new(name.Replace('.', '_').ToLowerInvariant(), name);

    public int CompareTo(NameEntry other) =>
        string.CompareOrdinal(Folded, other.Folded) is not 0 and var order
            ? order
            : string.CompareOrdinal(Name, other.Name);
}
