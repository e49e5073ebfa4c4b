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

    /// <summary>Whether this word is the command of a shell, as in `sh -c LINE`.</summary>
    public static bool IsAt(IReadOnlyList<string> words, int index) => words switch
    {
        ["cmd", "/s", "/c", _] => index == 3,
        _ => index >= 2 && words[index - 1] is ['-', not '-', ..] and [.., 'c']
            && Path.GetFileName(words[0]) is "sh" or "bash" or "dash" or "ash" or "zsh" or "ksh",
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
        var inSingle = value.Replace("'", @"'\''", StringComparison.Ordinal);
        return QuoteAt(line, index) switch
        {
            '\'' => inSingle,
            '"' => string.Concat(value.Select(static it => "$`\"\\".Contains(it) ? $"\\{it}" : $"{it}")),
            InDocument => string.Concat(value.Select(static it => "$`\\".Contains(it) ? $"\\{it}" : $"{it}")),
            InLiteralDocument => value,
            _ => $"'{inSingle}'",
        };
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

    /// <summary>Returns the open quote. A command within $(...) or backticks has its own quotes.</summary>
    private static char QuoteAt(string line, int index)
    {
        var open = new Stack<char>([NoQuote]);
        var document = Match.Empty;
        for (var at = 0; at < index; at++)
        {
            var inner = open.Peek();
            if (document.Success && document.Groups["body"] is var body && at + 1 >= body.Index)
            {
                if (index < body.Index + body.Length)
                {
                    return document.Groups["quote"].Success ? InLiteralDocument : InDocument;
                }
                (at, document) = (body.Index + body.Length, Match.Empty);
                continue;
            }
            switch (line[at])
            {
                case var sign when sign == (inner == '(' ? ')' : inner) && inner != NoQuote:
                    open.Pop();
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
                    open.Push(line[at]);
                    break;
                case '#' when inner != '"' && (at == 0 || char.IsWhiteSpace(line[at - 1])):
                    at = line.IndexOf('\n', at) is >= 0 and var end ? end : index;
                    break;
            }
        }
        return open.Peek() is '\'' or '"' ? open.Peek() : NoQuote;
    }

    [GeneratedRegex(
        """\G<<-?[ \t]*(?<quote>['"\\])?(?<end>\w+)[^\n]*\n(?<body>(.*\n)*?)\t*\k<end>$""",
        RegexOptions.ExplicitCapture | RegexOptions.Multiline,
        SecretForms.MatchMsMax)]
    private static partial Regex HereDocument();
}
