using System.Text.RegularExpressions;

namespace Testbed.Testing.Simulation.Matching;

/// <summary>Creates regular expressions whose results depend on neither the culture nor real time.</summary>
internal static class Regexes
{
    public static Regex Of(string pattern, RegexOptions options = RegexOptions.None) =>
        new(pattern, options | RegexOptions.CultureInvariant, Regex.InfiniteMatchTimeout);
}
