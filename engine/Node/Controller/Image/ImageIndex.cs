using System;
using System.Collections.Generic;
using System.Collections.Immutable;

namespace Testbed.Node.Controller;

/// <summary>
/// A sorted set that finds a range of its entries in logarithmic time. A copy shares all entries with its
/// original, and either can change without affecting the other.
/// </summary>
internal readonly struct ImageIndex<T>
    where T : struct, IComparable<T>
{
    // A builder changes unshared nodes in place, so the replay of a snapshot leaves no garbage here.
    private readonly ImmutableSortedSet<T>.Builder _entries;

    public ImageIndex()
        : this([])
    {
    }

    private ImageIndex(ImmutableSortedSet<T> entries) => _entries = entries.ToBuilder();

    public ImageIndex<T> Copy() => new(_entries.ToImmutable());

    public void Add(T entry) => _entries.Add(entry);

    public void Remove(T entry) => _entries.Remove(entry);

    /// <summary>Returns the entries that are not below <paramref name="first"/>, in order.</summary>
    public IEnumerable<T> From(T first)
    {
        var found = _entries.IndexOf(first);
        for (var i = found < 0 ? ~found : found; i < _entries.Count; i++)
        {
            yield return _entries[i];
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
