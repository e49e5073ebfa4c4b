using System;
using System.Collections.Generic;

namespace Testbed.Sim.Shrink;

/// <summary>Proposes smaller, rounder replacements for a number in a plan that is being shrunk.</summary>
internal static class SmallNumbers
{
    /// <summary>Returns candidates closer to zero than <paramref name="number"/>, simplest first.</summary>
    public static List<long> Below(long number)
    {
        var simpler = new List<long>();
        var size = Math.Abs(number);
        Add(0);
        Add(1);
        Add(Round(size / 10, digits: 1));
        Add(Round(size / 2, digits: 1));
        Add(Round(size / 4 * 3, digits: 2));
        Add(Round(size, digits: 1));
        Add(Round(size, digits: 2));
        return simpler;

        void Add(long other)
        {
            var signed = number < 0 ? -other : other;
            if (other < size && !simpler.Contains(signed))
            {
                simpler.Add(signed);
            }
        }
    }

    /// <summary>Rounds down to one or two significant digits.</summary>
    private static long Round(long number, int digits)
    {
        var unit = 1L;
        while (number / unit >= (digits == 1 ? 10 : 100))
        {
            unit *= 10;
        }
        return number / unit * unit;
    }
}
