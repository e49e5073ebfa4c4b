using System.Collections.Immutable;

namespace Testbed.Node.Controller;

/// <summary>
/// A lookup for immutable sorted dictionaries that returns the default value for a missing key.
/// </summary>
internal static class SortedMaps
{
    public static TValue? Find<TKey, TValue>(this ImmutableSortedDictionary<TKey, TValue> map, TKey key)
        where TKey : notnull =>
        map.TryGetValue(key, out var value) ? value : default;
}
