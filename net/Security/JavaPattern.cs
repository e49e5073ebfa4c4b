using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;

namespace Testbed.Net;

/// <summary>
/// Translates a regular expression from Java's dialect to .NET's. The dialects number groups differently, and
/// Java's classes and (?i) know only ASCII. A construct that is not known to mean the same is refused,
/// because the result names a user. The translation is for texts without line ends and surrogates.
/// </summary>
internal sealed class JavaPattern
{
    private const string Letter = @"\\x[0-9a-fA-F]{2}|\\u[0-9a-fA-F]{4}|\\[^a-zA-Z0-9]|[^\\\[\]]";
    private const string Class = @"\\[pP]\{\w+\}|\\[wdsWDS]";

    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(500);

    private static readonly Regex Token = new(
        @"\(\?<(?<name>[a-zA-Z][a-zA-Z0-9]*)>|\(\?(?<flag>-?i)(?<scope>[:)])|(?<open>\(\?([:=!]|<[=!]))"
            + @"|(?<same>[*+?^$.|]|\{\d+(,\d*)?\}|\\[AzZ])|\\Q(?<quoted>.*?)(\\E|\z)"
            + $@"|\[(?>(?<not>\^)?)(?>(?<item>{Class}|({Letter})(-({Letter}))?))+\]"
            + $@"|(?<class>{Class})|(?<letter>{Letter}|\])|.",
        RegexOptions.ExplicitCapture | RegexOptions.Singleline,
        Timeout);

    private static readonly Regex Range =
        new($@"\A(?<low>{Letter})(-(?<high>{Letter}))?\z", RegexOptions.ExplicitCapture, Timeout);

    private static readonly Regex Repeat = new(@"\A(?:[*+]|\{[\d,]*\})\??", RegexOptions.None, Timeout);

    private static readonly Regex Reference = new(
        @"\\(?<letter>.)|\$(?<digits>[0-9]+)|\$\{(?<name>\w+)\}|\$", RegexOptions.None, Timeout);

    // A pattern treats line ends and characters of two UTF-16 units differently in Java and in .NET.
    private static readonly Regex Untranslatable =
        new(@"[\n\r\u0085\u2028\u2029\uD800-\uDFFF]", RegexOptions.None, Timeout);

    // The numbers of the named groups, which the translation leaves unnamed.
    private readonly Dictionary<string, int> _names = new(StringComparer.Ordinal);
    private readonly Stack<(bool IgnoresCase, int GroupCount, bool IsLookaround)> _open = new();
    private bool _ignoresCase;

    /// <exception cref="FormatException">The pattern cannot be translated.</exception>
    /// <exception cref="ArgumentException">The pattern is invalid.</exception>
    public JavaPattern(string pattern)
    {
        var translated = Token.Replace(pattern, Translate);
        Anywhere = new Regex(translated, RegexOptions.None, Timeout);
        Whole = new Regex($@"\A(?:{translated})\z", RegexOptions.None, Timeout);
    }

    public Regex Anywhere { get; }

    public Regex Whole { get; }

    public int GroupCount { get; private set; }

    public static bool CanMatch(string text) => !Untranslatable.IsMatch(text);

    /// <summary>Translates the replacement for a match of this pattern.</summary>
    /// <exception cref="FormatException">A reference names no group.</exception>
    public string Replacement(string text, bool keepsMissingGroups) =>
        Reference.Replace(text, it => TranslateReference(it, keepsMissingGroups));

    /// <summary>
    /// Translates one escape or reference in a replacement. In Java, a reference takes as many digits as
    /// still name a group. Only the rules for certificates keep a reference to a missing group as text.
    /// </summary>
    private string TranslateReference(Match reference, bool keepsMissingGroups)
    {
        if (reference.Groups["letter"] is { Success: true, Value: var letter })
        {
            return letter == "$" ? "$$" : letter;
        }
        if (reference.Groups["digits"].Value is { Length: > 0 and < 10 } digits)
        {
            var length = Enumerable.Range(1, digits.Length).LastOrDefault(
                it => int.Parse(digits[..it], CultureInfo.InvariantCulture) <= GroupCount);
            if (length > 0 || (keepsMissingGroups && GroupCount > 0))
            {
                return length == 0 ? $"$${digits}" : $"${{{digits[..length]}}}{digits[length..]}";
            }
        }
        return _names.TryGetValue(reference.Groups["name"].Value, out var number)
            ? $"${{{number}}}"
            : throw new FormatException($"'{reference.Value}' names no group; write \\$ for a dollar sign");
    }

    private string Translate(Match token)
    {
        var parts = token.Groups;
        if (parts["name"].Success || (token.Value == "(" && !token.Result("$'").StartsWith('?')))
        {
            _open.Push((_ignoresCase, ++GroupCount, false));
            return !parts["name"].Success || _names.TryAdd(parts["name"].Value, GroupCount)
                ? "("
                : throw Refusal(token.Value);
        }
        if (parts["open"].Success || parts["scope"].Value == ":")
        {
            _open.Push((_ignoresCase, GroupCount, !token.Value.EndsWith(':')));
        }
        if (parts["flag"].Success)
        {
            _ignoresCase = parts["flag"].Value == "i";
            return parts["scope"].Value == ":" ? "(?:" : "";
        }
        if (token.Value == ")")
        {
            return CloseGroup(rest: token.Result("$'"));
        }
        return parts["open"].Success || parts["same"].Success ? token.Value
            : parts["quoted"].Success
                ? string.Concat(parts["quoted"].Value.Select(it => $"[{Between(it, it)}]"))
            : parts["item"].Success && !token.Value.Contains("&&", StringComparison.Ordinal)
                ? $"[{parts["not"]}{string.Concat(parts["item"].Captures.Select(it => Item(it.Value)))}]"
            : token.Value == "]" ? @"\]"
            : token.Value is not ("{" or "(") && (parts["class"].Success || parts["letter"].Success)
                ? $"[{Item(token.Value)}]"
            : throw Refusal(token.Value);
    }

    /// <summary>The dialects capture differently inside a lookaround, and inside a repeated group.</summary>
    private string CloseGroup(string rest)
    {
        var repeat = Repeat.Match(rest).Value;
        if (!_open.TryPop(out var group) || repeat.EndsWith('?')
            || (GroupCount > group.GroupCount && (group.IsLookaround || repeat.Length > 0)))
        {
            throw Refusal($"){repeat}");
        }
        _ignoresCase = group.IgnoresCase;
        return ")";
    }

    /// <summary>Translates a letter, a range or a class into the content of a set.</summary>
    private string Item(string text)
    {
        if (Range.Match(text) is { Success: true, Groups: var ends })
        {
            var low = LetterOf(ends["low"].Value);
            return Between(low, ends["high"].Success ? LetterOf(ends["high"].Value) : low);
        }
        var name = text.Length == 2 ? text[1..].ToLowerInvariant() : text[3..^1];
        if (AsciiRanges(name) is not { } ranges)
        {
            // Unicode's general categories, such as L or Nd, have the same names in both dialects.
            return name.Length <= 2 && !_ignoresCase ? text : throw Refusal(text);
        }
        var isNegated = char.IsUpper(text[1]);
        var letters = Enumerable.Range(0, 128).Select(static code => (char)code)
            .Where(it => isNegated != (Has(it) || (_ignoresCase && char.IsAsciiLetter(it) && Has(it ^ ' '))));
        return string.Concat(letters.Select(Escape)) + (isNegated ? @"\u0080-\uFFFF" : "");

        bool Has(int letter) => ranges.Chunk(2).Any(it => it[0] <= letter && letter <= it[1]);
    }

    /// <summary>Returns pairs of a first and a last letter; null for an unknown class.</summary>
    private static string? AsciiRanges(string name) => name switch
    {
        "Lower" => "az",
        "Upper" => "AZ",
        "Alpha" => "azAZ",
        "d" or "Digit" => "09",
        "Alnum" => "azAZ09",
        "w" => "azAZ09__",
        "XDigit" => "09afAF",
        "Punct" => "!/:@[`{~",
        "Graph" => "!~",
        "Print" => " ~",
        "Blank" => "  \t\t",
        "s" or "Space" => "  \t\r",
        "ASCII" => "\0\u007F",
        _ => null,
    };

    private string Between(char low, char high)
    {
        var set = new StringBuilder($"{Escape(low)}-{Escape(high)}");
        for (var letter = low; _ignoresCase && letter <= Math.Min(high, 'z'); letter++)
        {
            set.Append(char.IsAsciiLetter(letter) ? Escape((char)(letter ^ ' ')) : "");
        }
        return set.ToString();
    }

    private static char LetterOf(string text) => text.Length > 2
        ? (char)int.Parse(text.AsSpan(2), NumberStyles.HexNumber, CultureInfo.InvariantCulture)
        : text[^1];

    private static string Escape(char letter) => $@"\u{(int)letter:X4}";

    private static FormatException Refusal(string token) => new(
        $"the pattern is malformed at '{token}', or uses a construct of Java that Testbed lacks; write it "
            + "with groups, simple classes and quantifiers");
}
