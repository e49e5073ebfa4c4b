using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Node.Controller;

/// <summary>
/// Operations on a partition's short lists of broker ids. A failover runs them for each partition of a
/// broker, so they allocate no sets, closures or enumerators.
/// </summary>
internal static class BrokerLists
{
    private const int OnStackMax = 16;

    /// <summary>Whether one of the brokers is missing from <paramref name="others"/>.</summary>
    public static bool HasAnyOutside(this IReadOnlyList<int> brokers, IReadOnlyCollection<int> others)
    {
        for (var i = 0; i < brokers.Count; i++)
        {
            if (!others.Contains(brokers[i]))
            {
                return true;
            }
        }
        return false;
    }

    /// <summary>Returns the matching brokers in their order. That is the same list if all match.</summary>
    public static IReadOnlyList<int> Matching<TState>(
        this IReadOnlyList<int> brokers, TState state, Func<TState, int, bool> matches)
    {
        var found = brokers.Count <= OnStackMax ? stackalloc int[OnStackMax] : new int[brokers.Count];
        var count = 0;
        for (var i = 0; i < brokers.Count; i++)
        {
            if (matches(state, brokers[i]))
            {
                found[count++] = brokers[i];
            }
        }
        return count == brokers.Count ? brokers : found[..count].ToArray();
    }
}
