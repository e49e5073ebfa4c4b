using System;
using System.IO.Enumeration;

namespace Testbed.Testing.Simulation.Matching;

/// <summary>Matches names with patterns that have stars and alternatives, as in "Read*|Exists".</summary>
internal static class Wildcards
{
    public static bool Match(ReadOnlySpan<char> patterns, string name)
    {
        foreach (var range in patterns.Split('|'))
        {
            if (FileSystemName.MatchesSimpleExpression(patterns[range], name, ignoreCase: false))
            {
                return true;
            }
        }
        return false;
    }
}
