using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>Puts items into a random order.</summary>
internal static class Shuffling
{
    /// <summary>
    /// Use this instead of OrderBy with a random key. Builds of .NET differ in how often OrderBy asks for a
    /// key, so the stream would continue differently in the native simulator.
    /// </summary>
    public static List<T> Shuffled<T>(this Prng random, IEnumerable<T> items)
    {
        var list = items.ToList();
        if (list.Count < 2)
        {
            return list;
        }
        var keyed = list.ConvertAll(item => (Item: item, Key: random.Next()));
        return [.. keyed.OrderBy(static it => it.Key).Select(static it => it.Item)];
    }
}
