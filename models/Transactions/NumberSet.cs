using System.Collections.Generic;
using System.Numerics;

namespace Testbed.Models.Transactions;

/// <summary>A bit set of transaction or partition numbers from 0 to 30.</summary>
internal readonly record struct NumberSet(uint Bits)
{
    public int Count => BitOperations.PopCount(Bits);

    /// <summary>The numbers in ascending order.</summary>
    public IEnumerable<int> All
    {
        get
        {
            for (var number = 0; Bits >> number != 0; number++)
            {
                if (Has(number))
                {
                    yield return number;
                }
            }
        }
    }

    /// <summary>Always returns false for -1, which stands for none.</summary>
    public bool Has(int number) => number >= 0 && ((Bits >> number) & 1) != 0;

    public NumberSet With(int number) => new(Bits | (1u << number));

    public NumberSet Without(int number) => new(Bits & ~(1u << number));

    public NumberSet Union(NumberSet other) => new(Bits | other.Bits);

    public NumberSet Except(NumberSet other) => new(Bits & ~other.Bits);

    public override string ToString() => $"[{string.Join(' ', All)}]";
}
