using System;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>Binary search over a sequence in which a predicate is true for a prefix only.</summary>
internal static class Bisection
{
    /// <summary>
    /// Returns the length of the prefix for which <paramref name="has"/> is true. The predicate receives
    /// <paramref name="state"/> and an index, so that it can be a static lambda that does not allocate.
    /// </summary>
    public static int CountWith<TState>(int count, TState state, Func<TState, int, bool> has)
    {
        Invariant.Assert(count >= 0);
        var low = 0;
        var high = count;
        while (low < high)
        {
            var middle = (low + high) >> 1;
            if (has(state, middle))
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }
        return low;
    }
}
