using System.Text.RegularExpressions;
using System.Threading;

namespace Testbed.Testing.Processes.Setup;

/// <summary>Makes regular expressions that ignore case.</summary>
internal static class Patterns
{
    public static Regex Of(string pattern) => new(
        pattern,
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture
            | RegexOptions.Singleline,
        Timeout.InfiniteTimeSpan);
}
