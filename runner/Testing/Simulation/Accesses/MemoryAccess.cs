using System.Collections;

namespace Testbed.Testing.Simulation.Accesses;

/// <summary>One execution of a site.</summary>
/// <param name="owner">The object with the field, or the collection, lock, signal or client.</param>
/// <param name="key">The key of a dictionary; null for other accesses.</param>
/// <param name="site">The instruction.</param>
internal readonly struct MemoryAccess(object owner, object? key, AccessSite site)
{
    public object Owner => owner;

    public object? Key => key;

    public AccessSite Site => site;

    /// <summary>True for a call that no change of its collection may overlap.</summary>
    public bool IsOnPlainCollection => site is { Member: 0, Kind: not AccessKind.Peek }
        && PlainType is not null;

    /// <summary>Names the owner's type if that is known not to be thread-safe; otherwise null.</summary>
    public string? PlainType => UnsafeTypes.NameOf(owner.GetType());

    private bool ChangesStructure => site.Kind == AccessKind.Change
        || (site.Kind == AccessKind.Put && key is not null && owner is IDictionary map && !map.Contains(key));

    public bool SharesMemoryWith(in MemoryAccess other) =>
        owner == other.Owner && site.Member == other.Site.Member;

    /// <summary>Whether the order of the two accesses can matter. May run the code of keys.</summary>
    public bool ConflictsWith(in MemoryAccess other) => SharesMemoryWith(other)
        && (site.Writes || other.Site.Writes)
        && (key is null || other.Key is null || key.Equals(other.Key) || MustNotOverlap(other));

    /// <summary>Whether two threads may corrupt or misread a collection with these calls.</summary>
    public bool MustNotOverlap(in MemoryAccess other) => SharesMemoryWith(other)
        && IsOnPlainCollection && other.IsOnPlainCollection
        && (ChangesStructure || other.ChangesStructure);
}
