using System.Numerics;
using Testbed.Foundation;

namespace Testbed.Sim.Plans;

/// <summary>The whole numbers from one bound to another, both included.</summary>
internal readonly record struct NumberRange(long Least, long Most)
{
    public bool Has(long number) => number >= Least && number <= Most;

    /// <summary>
    /// Favours the two ends. Between them, each order of magnitude is about equally likely.
    /// </summary>
    public long Draw(Prng random)
    {
        var width = Most - Least;
        return random.Below(6) switch
        {
            0 => Least,
            1 => Most,
            2 => random.Between(Least, Most),
            _ => Least + random.Between(0, width >> random.Below(
                1 + BitOperations.Log2((ulong)(width / long.Max(Least, 1))))),
        };
    }

    public override string ToString() => $"{Least}..{Most}";
}
