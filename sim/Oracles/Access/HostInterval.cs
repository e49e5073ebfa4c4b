using System.Collections.Generic;
using System.Globalization;
using System.Linq;

namespace Testbed.Sim.Oracles;

/// <summary>The model of an IPv4 range in an ACL: the addresses [First, End), as numbers.</summary>
internal readonly record struct HostInterval(long First, long End)
{
    /// <summary>The addresses on both sides of each end.</summary>
    public IEnumerable<string> Edges => new[] { First - 1, First, End - 1, End }
        .Select(static it => $"{(it >> 24) & 255}.{(it >> 16) & 255}.{(it >> 8) & 255}.{it & 255}");

    public static HostInterval? Of(string host)
    {
        if (host.Split('/') is not [var address, var bits] || Number(bits) > 32)
        {
            return null;
        }
        var size = 1L << (32 - Number(bits));
        var first = AddressOf(address) / size * size;
        return new(first, first + size);
    }

    public bool Has(string host) => host.Contains('.') && AddressOf(host) >= First && AddressOf(host) < End;

    private static long AddressOf(string text) =>
        text.Split('.').Aggregate(0L, static (sum, part) => (sum * 256) + Number(part));

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
