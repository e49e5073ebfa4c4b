using System;
using System.Collections.Generic;
using System.Text;
using System.Text.RegularExpressions;

namespace Testbed.Testing.Common;

/// <summary>A secret within a text.</summary>
/// <param name="Start">Its index in the text.</param>
/// <param name="Value">The secret as the text has it.</param>
/// <param name="Name">What the text calls it; null if it is the whole value of a variable or header.</param>
internal readonly record struct FoundSecret(int Start, string Value, string? Name)
{
    public FoundSecret(Group found, string name)
        : this(found.Index, found.Value, name)
    {
    }

    public int End => Start + Value.Length;

    /// <summary>The secret as a program gets it, after a shell has removed its quotes and escapes.</summary>
    public string Unquoted { get; init; } = Value;

    /// <param name="text">The text.</param>
    /// <param name="secrets">Its secrets in order.</param>
    /// <param name="replacement">Returns the text in place of a secret.</param>
    /// <param name="rest">Changes the parts between the secrets; null to keep them.</param>
    public static string Replace(
        string text,
        IEnumerable<FoundSecret> secrets,
        Func<FoundSecret, string> replacement,
        Func<string, string>? rest = null)
    {
        rest ??= static part => part;
        var result = new StringBuilder();
        var end = 0;
        foreach (var secret in secrets)
        {
            result.Append(rest(text[end..secret.Start])).Append(replacement(secret));
            end = secret.End;
        }
        return result.Append(rest(text[end..])).ToString();
    }
}
