using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// A ConcurrentDictionary lists its entries by hash code. The codes of objects, and of all that contains a
/// string, differ between processes. Such keys therefore get their codes in the order of first use.
/// </summary>
[Replaces(typeof(ConcurrentDictionary<,>))]
internal static class DictionaryShims
{
    public static ConcurrentDictionary<TKey, TValue> New<TKey, TValue>()
        where TKey : notnull => New<TKey, TValue>([], null);

    public static ConcurrentDictionary<TKey, TValue> New<TKey, TValue>(int threads, int capacity)
        where TKey : notnull => New<TKey, TValue>([], null);

    public static ConcurrentDictionary<TKey, TValue> New<TKey, TValue>(IEqualityComparer<TKey>? comparer)
        where TKey : notnull => New<TKey, TValue>([], comparer);

    public static ConcurrentDictionary<TKey, TValue> New<TKey, TValue>(
        int threads, int capacity, IEqualityComparer<TKey>? comparer)
        where TKey : notnull => New<TKey, TValue>([], comparer);

    public static ConcurrentDictionary<TKey, TValue> New<TKey, TValue>(
        IEnumerable<KeyValuePair<TKey, TValue>> items)
        where TKey : notnull => New(items, null);

    public static ConcurrentDictionary<TKey, TValue> New<TKey, TValue>(
        int threads, IEnumerable<KeyValuePair<TKey, TValue>> items, IEqualityComparer<TKey>? comparer)
        where TKey : notnull => New(items, comparer);

    public static ConcurrentDictionary<TKey, TValue> New<TKey, TValue>(
        IEnumerable<KeyValuePair<TKey, TValue>> items, IEqualityComparer<TKey>? comparer)
        where TKey : notnull => new(1, items, IsStable(comparer) ? comparer : new Arrival<TKey>(comparer));

    /// <summary>The dictionary has stable codes of its own for plain strings.</summary>
    private static bool IsStable<TKey>(IEqualityComparer<TKey>? comparer) => comparer is null
        ? typeof(TKey).IsPrimitive || typeof(TKey) == typeof(string) || typeof(TKey) == typeof(Guid)
        : comparer.Equals(StringComparer.Ordinal) || comparer.Equals(StringComparer.OrdinalIgnoreCase)
            || Array.Exists(comparer.GetType().GetInterfaces(), IsAlternateLookup);

    private static bool IsAlternateLookup(Type contract) =>
        contract.Name == typeof(IAlternateEqualityComparer<,>).Name;

    private sealed class Arrival<TKey>(IEqualityComparer<TKey>? comparer) : IEqualityComparer<TKey>
        where TKey : notnull
    {
        private readonly ConcurrentDictionary<TKey, int> _numbers = new(1, 3, comparer);

        public bool Equals(TKey? x, TKey? y) => _numbers.Comparer.Equals(x, y);

        public int GetHashCode(TKey obj) => _numbers.GetOrAdd(obj, static (_, all) => all.Count, _numbers);
    }
}
