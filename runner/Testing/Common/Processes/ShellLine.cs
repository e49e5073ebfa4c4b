using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;

namespace Testbed.Testing.Common;

/// <summary>Puts values and variables into a user's shell command, so that each stays one word.</summary>
internal static partial class ShellLine
{
    private const char NoQuote = ' ';
    private const char InDocument = '<';
    private const char InLiteralDocument = '=';
    private const string Shells = "sh|bash|dash|ash|zsh|ksh";
    private const string EscapedInDocument = "$`\\";
    private const string EscapedInQuotes = "$`\\\"";
    private const string QuotedPart = """(?:'[^']*'|"(?:\\.|[^"\\])*")""";
    private const string PartOfWord = $"""(?:{QuotedPart}|\\.|[^\s;&|<>()'"`\\])""";

    /// <summary>Whether this word is the command of a shell, as in `sh -c LINE`.</summary>
    public static bool IsAt(IReadOnlyList<string> words, int index) => words switch
    {
        ["cmd", "/s", "/c", _] => index == 3,
        _ => index >= 2 && words[index - 1] is ['-', not '-', ..] and [.., 'c']
            && Shells.Split('|').Contains(Path.GetFileName(words[0])),
    };

    /// <summary>Returns the text that gives this value if it stands at that index of the line.</summary>
    public static string Value(string line, int index, string value)
    {
        if (value.All(static it => char.IsLetterOrDigit(it) || "/.-_:+=@".Contains(it)))
        {
            return value;
        }
        if (OperatingSystem.IsWindows())
        {
            var isQuoted = line.AsSpan(0, index).Count('"') % 2 == 1;
            return isQuoted || !value.Any(" &()^,;".Contains) ? value : $"\"{value}\"";
        }

        // A command in backticks or after `sh -c` is read twice, so its value is quoted twice.
        var open = OpenAt(line, index);
        if (open.FindIndex(static it => it.Sign == '`') is > 0 and var tick)
        {
            var signs = open[tick - 1].Sign == '"' ? EscapedInQuotes : EscapedInDocument;
            return Escape(InCommand(Unescape(line[(open[tick].Index + 1)..index], signs)), signs);
        }
        var quote = QuoteAt(line, index);
        if (InnerCommand().Match(quote is '\'' or '"' ? line[..index] + quote : line[..index]) is
            { Success: true } inner)
        {
            value = InCommand(Unquote(inner.Groups["word"].Value));
        }
        var inSingle = value.Replace("'", @"'\''", StringComparison.Ordinal);
        return quote switch
        {
            '\'' => inSingle,
            '"' => Escape(value, EscapedInQuotes),
            InDocument => Escape(value, EscapedInDocument),
            InLiteralDocument => value,
            _ => $"'{inSingle}'",
        };

        string InCommand(string start) => Value(start + line[index..], start.Length, value);
    }

    /// <summary>
    /// Returns the text that the shell replaces with a variable, at that index of the line.
    /// </summary>
    /// <param name="line">The command.</param>
    /// <param name="index">The place in it.</param>
    /// <param name="variable">Such as ${NAME}.</param>
    public static string Variable(string line, int index, string variable) => QuoteAt(line, index) switch
    {
        '\'' => $"'\"{variable}\"'",
        '"' or InDocument => variable,
        _ => $"\"{variable}\"",
    };

    public static bool IsInSingleQuotes(string line, int index) => QuoteAt(line, index) == '\'';

    public static bool IsInLiteralDocument(string line, int index) =>
        QuoteAt(line, index) == InLiteralDocument;

    /// <summary>Whether a backslash outside of quotes takes the meaning from this character.</summary>
    public static bool IsEscaped(string line, int index) => !OperatingSystem.IsWindows()
        && (index - line.AsSpan(0, index).TrimEnd('\\').Length) % 2 == 1
        && QuoteAt(line, index) == NoQuote;

    /// <summary>Returns a secret of the line with the bounds and the value that the shell gives it.</summary>
    public static FoundSecret Read(string line, FoundSecret secret)
    {
        var quote = QuoteAt(line, secret.Start);
        if (OperatingSystem.IsWindows() || quote is InDocument or InLiteralDocument)
        {
            return secret;
        }

        // A word such as 'it'\''s' or a\ b goes on where the secret seems to end, and a|b ends earlier.
        var start = quote == NoQuote ? secret.Start : secret.Start - 1;
        var word = QuoteAt(line, start) == NoQuote ? Word().Match(line, start).Value : "";
        var goesOn = secret.Value.EndsWith('\\') || line.AsSpan(secret.End) is ['\'' or '"', ..];
        var isWord = quote == NoQuote
            ? word is not "" && (goesOn || word.Length <= secret.Value.Length)
            : goesOn && word.Length > Quotation().Match(word).Length;
        var quoted = quote == NoQuote ? secret.Value : quote + secret.Value + quote;
        return isWord
            ? new(start, word, secret.Name) { Unquoted = Unquote(word) }
            : secret with { Unquoted = Unquote(quoted) };
    }

    private static string Escape(string text, string signs) =>
        string.Concat(text.Select(it => signs.Contains(it) ? $"\\{it}" : $"{it}"));

    private static string Unescape(string text, string signs) =>
        Backslash().Replace(text, found => signs.Contains(found.Value[1]) ? found.Value[1..] : found.Value);

    private static string Unquote(string word) => Quotation().Replace(word, static part => part.Value switch
    {
        ['\'', .. var text, _] => text,
        ['"', .. var text, _] => Unescape(text, EscapedInQuotes),
        var escape => escape[1..],
    });

    /// <summary>Returns the open quote. A command within $(...) or backticks has its own quotes.</summary>
    private static char QuoteAt(string line, int index) =>
        OpenAt(line, index)[^1].Sign is not ('(' or '`') and var sign ? sign : NoQuote;

    /// <summary>Returns all that has begun before the index and has not ended, the outermost first.</summary>
    private static List<(char Sign, int Index)> OpenAt(string line, int index)
    {
        List<(char Sign, int Index)> open = [(NoQuote, 0)];
        var document = Match.Empty;
        for (var at = 0; at < index; at++)
        {
            var inner = open[^1].Sign;
            if (document.Success && document.Groups["body"] is var body && at + 1 >= body.Index)
            {
                if (index < body.Index + body.Length)
                {
                    return [.. open, (document.Groups["quote"].Success ? InLiteralDocument : InDocument, at)];
                }
                (at, document) = (body.Index + body.Length, Match.Empty);
                continue;
            }
            switch (line[at])
            {
                case var sign when sign == (inner == '(' ? ')' : inner) && inner != NoQuote:
                    open.RemoveAt(open.Count - 1);
                    break;
                case var _ when inner == '\'':
                    break;
                case '\\':
                    at++;
                    break;
                case '<' when inner != '"' && !document.Success:
                    document = HereDocument().Match(line, at);
                    break;
                case '`':
                case '(' when inner != '"' || line[at - 1] == '$':
                case '\'' or '"' when inner != '"':
                    open.Add((line[at], at));
                    break;
                case '#' when inner != '"' && (at == 0 || char.IsWhiteSpace(line[at - 1])):
                    at = line.IndexOf('\n', at) is >= 0 and var end ? end : index;
                    break;
            }
        }
        return open;
    }

    [GeneratedRegex(@"\\.", RegexOptions.None, SecretForms.MatchMsMax)]
    private static partial Regex Backslash();

    [GeneratedRegex($@"{QuotedPart}|\\.", RegexOptions.None, SecretForms.MatchMsMax)]
    private static partial Regex Quotation();

    [GeneratedRegex($@"\G({QuotedPart}(?![\\'""])|{PartOfWord}+)", RegexOptions.ExplicitCapture,
        SecretForms.MatchMsMax)]
    private static partial Regex Word();

    /// <summary>Fits a line that ends within the command of another shell.</summary>
    [GeneratedRegex($@"(?<![\w.-])(({Shells})( +-[\w-]+)* +-\w*c|eval) +(?<word>{PartOfWord}*)\z",
        RegexOptions.ExplicitCapture, SecretForms.MatchMsMax)]
    private static partial Regex InnerCommand();

    [GeneratedRegex(
        """\G<<-?[ \t]*(?<quote>['"\\])?(?<end>\w+)[^\n]*\n(?<body>(.*\n)*?)\t*\k<end>$""",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline,
        SecretForms.MatchMsMax)]
    private static partial Regex HereDocument();
}
