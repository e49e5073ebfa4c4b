using System;
using System.Globalization;
using System.Text;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Reads and writes the words of a command as Redis does. Each character is one byte.</summary>
internal static class RedisWords
{
    public static string Of(long number) => number.ToString(CultureInfo.InvariantCulture);

    public static string FromText(string text) => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(text));

    public static string ToText(string word) => Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(word));

    /// <summary>Returns a command's name or an option in upper case; empty beyond the last word.</summary>
    /// <remarks>Redis compares options only up to a zero byte.</remarks>
    public static string Option(this string[] words, int index) =>
        index < words.Length ? words[index].Split('\0')[0].ToUpperInvariant() : "";

    /// <summary>Returns null for a word that Redis does not take as an integer, such as "+1".</summary>
    public static long? Integer(this string[] words, int index) =>
        index < words.Length
        && long.TryParse(words[index], CultureInfo.InvariantCulture, out var number)
        && Of(number) == words[index]
            ? number
            : null;

    /// <summary>Returns a copy in which these words replace those from the index on.</summary>
    public static string[] With(this string[] words, int index, params string[] others) =>
        [.. words[..index], .. others, .. words[(index + others.Length)..]];

    /// <summary>Applies a pattern of KEYS or PSUBSCRIBE.</summary>
    public static bool Matches(string pattern, string text)
    {
        var (at, retryPattern, retryText) = (0, -1, 0);
        for (var index = 0; index < text.Length;)
        {
            if (at < pattern.Length && pattern[at] == '*')
            {
                (retryPattern, retryText) = (++at, index);
            }
            else if (at < pattern.Length && MatchesOne(pattern, ref at, text[index]))
            {
                index++;
            }
            else if (retryPattern < 0)
            {
                return false;
            }
            else
            {
                (at, index) = (retryPattern, ++retryText);
            }
        }
        return !pattern.AsSpan(at).ContainsAnyExcept('*');
    }

    private static bool MatchesOne(string pattern, ref int at, char letter) => pattern[at++] switch
    {
        '?' => true,
        '[' => MatchesSet(pattern, ref at, letter),
        '\\' when at < pattern.Length => pattern[at++] == letter,
        var plain => plain == letter,
    };

    private static bool MatchesSet(string pattern, ref int at, char letter)
    {
        var (isNegated, isListed) = (at < pattern.Length && pattern[at] == '^', false);
        for (at += isNegated ? 1 : 0; at < pattern.Length && pattern[at] != ']'; at++)
        {
            if (pattern[at] == '\\' && at + 1 < pattern.Length)
            {
                isListed |= pattern[++at] == letter;
            }
            else if (at + 2 < pattern.Length && pattern[at + 1] == '-')
            {
                var (first, last) = (pattern[at], pattern[at += 2]);
                isListed |= letter >= Math.Min(first, last) && letter <= Math.Max(first, last);
            }
            else
            {
                isListed |= pattern[at] == letter;
            }
        }
        at = Math.Min(at + 1, pattern.Length);
        return isListed != isNegated;
    }
}
