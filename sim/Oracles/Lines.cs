using System.Collections.Generic;

namespace Testbed.Sim.Oracles;

/// <summary>Compares what a model expects with what a node has, as lines of text in any order.</summary>
internal static class Lines
{
    /// <summary>Names a line that is missing or unexpected, or returns null. Repetitions count.</summary>
    public static string? Difference(IEnumerable<string> expected, IEnumerable<string> actual)
    {
        List<string> missing = [.. expected];
        string? extra = null;
        foreach (var line in actual)
        {
            if (!missing.Remove(line))
            {
                extra ??= line;
            }
        }
        return (missing, extra) switch
        {
            ([], null) => null,
            ([], _) => $"has the unexpected '{extra}'",
            (_, null) => $"lacks '{missing[0]}'",
            _ => $"has '{extra}' instead of '{missing[0]}'",
        };
    }

    public static string Join<T>(IEnumerable<T> items) => $"[{string.Join(',', items)}]";
}
