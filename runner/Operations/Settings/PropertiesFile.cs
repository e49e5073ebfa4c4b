using System;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;
using Testbed.Node.Settings;
using Testbed.Operations.Text;

namespace Testbed.Operations.Settings;

/// <summary>
/// Parses Java's .properties format (java.util.Properties.load), which server.properties uses. An entry is
/// `name=value`, `name:value` or `name value`. # and ! start comments. A trailing backslash continues the
/// line. \uXXXX, \t, \n, \r and \f are escapes; any other character after a backslash is taken literally.
/// Values keep their trailing whitespace, which the settings reader may trim later.
/// </summary>
internal static class PropertiesFile
{
    private const int UnicodeDigits = 4;

    private static readonly string[] SecretEndings =
        [".password=", ".jaas.config=", ".keystore.key=", ".secret.key=", ".client.secret="];

    /// <summary>
    /// Reads the file that a flag names. Throws <see cref="CommandException"/> if that fails.
    /// </summary>
    public static IReadOnlyList<KeyValuePair<string, string>> Read(string flag, string file) =>
        TryParse(ReadText(flag, file), out var settings, out var mistake)
            ? settings
            : throw new CommandException($"{flag} {file}: {mistake}");

    /// <exception cref="CommandException">The file cannot be read.</exception>
    public static string ReadText(string flag, string file)
    {
        try
        {
            return WholeInput.ReadText(file);
        }
        catch (Exception error) when (
            error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandException($"{flag} {file} cannot be read: {error.Message}");
        }
    }

    /// <summary>Writes a file that only this user may read, because settings may be secret.</summary>
    internal static void Write(string file, IEnumerable<KeyValuePair<string, string>> settings)
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }
        try
        {
            using var writer = new StreamWriter(file, options);
            writer.Write(string.Concat(settings.Select(one => $"{Escape(one.Key)}={Escape(one.Value)}\n")));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"{file} cannot be written: {error.Message}");
        }

        static string Escape(string text) => string.Concat(text.Select(static letter =>
            letter == '\\' || char.IsControl(letter) ? $"\\u{(int)letter:X4}" : $"{letter}"));
    }

    /// <summary>
    /// Parses the entries in file order. If a name repeats, the last value wins. For an invalid escape or
    /// encoding, returns false with a message that names the line.
    /// </summary>
    public static bool TryParse(
        string text,
        out IReadOnlyList<KeyValuePair<string, string>> settings,
        [NotNullWhen(false)] out string? problem)
    {
        var entries = new List<KeyValuePair<string, string>>();
        settings = entries;
        problem = null;
        foreach (var (start, line) in LogicalLines(text))
        {
            if (UndecodedText.InText(line) is not null)
            {
                problem = UndecodedText.InValue(line, LineNumber(text, start))!;
                return false;
            }
            var split = NameEnd(line);
            if (!TryUnescape(line.AsSpan(0, split), out var name)
                || !TryUnescape(line.AsSpan(ValueStart(line, split)), out var value))
            {
                problem = $"line {LineNumber(text, start)}: four hexadecimal digits must follow \\u, and a "
                    + "literal backslash must be written twice";
                return false;
            }
            if (SwallowedSecret(name, value) is { } secret)
            {
                problem = $"line {LineNumber(text, start)}: the value of {name} runs into a setting with "
                    + $"'{secret}'; remove the backslash at the end of the line, or add a line break";
                return false;
            }
            entries.RemoveAll(entry => entry.Key == name);
            entries.Add(new KeyValuePair<string, string>(name, value));
        }
        return true;
    }

    /// <summary>
    /// Finds a secret setting within the value of another, which an error about that value would print. JAAS
    /// entries may rightly have such options.
    /// </summary>
    private static string? SwallowedSecret(string name, string value) =>
        SecretEndings.Any(ending => $"{name}=".EndsWith(ending, StringComparison.Ordinal))
            ? null
            : Array.Find(SecretEndings, ending =>
                value.Replace(" ", "", StringComparison.Ordinal).Contains(ending, StringComparison.Ordinal));

    /// <summary>
    /// Returns each logical line with its start index, joining continuations and skipping comments. A line
    /// with only a backslash continues nothing, so the next line may be a comment.
    /// </summary>
    private static IEnumerable<(int Start, string Line)> LogicalLines(string text)
    {
        for (var at = 0; (at = SkipBlank(text, at, isNewLineBlank: true)) < text.Length;)
        {
            var start = at;
            if (text[at] is '#' or '!')
            {
                at = LineEnd(text, at);
                continue;
            }
            var line = new StringBuilder();
            at = ReadLine(text, at, line, out var continues);
            while (continues && line.Length > 0)
            {
                at = ReadLine(text, SkipBlank(text, at, isNewLineBlank: false), line, out continues);
            }
            if (!continues)
            {
                yield return (start, line.ToString());
            }
        }
    }

    /// <summary>
    /// Appends the rest of a physical line and returns the index of the next line. An unescaped trailing
    /// backslash marks a continuation and is not appended.
    /// </summary>
    private static int ReadLine(string text, int at, StringBuilder line, out bool continues)
    {
        continues = false;
        var end = LineEnd(text, at);
        while (at < end)
        {
            var isEscape = text[at] == '\\';
            if (isEscape && at + 1 == end)
            {
                continues = end < text.Length;
                break;
            }
            line.Append(text, at, isEscape ? 2 : 1);
            at += isEscape ? 2 : 1;
        }
        var isPair = end + 1 < text.Length && text[end] == '\r' && text[end + 1] == '\n';
        return end + (isPair ? 2 : 1);
    }

    private static int LineEnd(string text, int at)
    {
        var length = text.AsSpan(at).IndexOfAny('\r', '\n');
        return length < 0 ? text.Length : at + length;
    }

    private static int SkipBlank(string text, int at, bool isNewLineBlank)
    {
        // Files that were joined with `cat` can have a byte-order mark at the start of any line.
        while (at < text.Length
            && (IsBlank(text[at]) || (isNewLineBlank && text[at] is '\r' or '\n' or '\uFEFF')))
        {
            at++;
        }
        return at;
    }

    private static int NameEnd(string line)
    {
        for (var i = 0; i < line.Length; i++)
        {
            if (line[i] == '\\')
            {
                i++;
            }
            else if (line[i] is '=' or ':' || IsBlank(line[i]))
            {
                return i;
            }
        }
        return line.Length;
    }

    /// <summary>Finds the value by skipping whitespace, at most one = or :, and more whitespace.</summary>
    private static int ValueStart(string line, int nameEnd)
    {
        var at = SkipBlank(line, nameEnd, isNewLineBlank: false);
        return at < line.Length && line[at] is '=' or ':'
            ? SkipBlank(line, at + 1, isNewLineBlank: false)
            : at;
    }

    private static bool TryUnescape(ReadOnlySpan<char> text, out string plain)
    {
        var read = new StringBuilder(text.Length);
        plain = "";
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] != '\\')
            {
                read.Append(text[i]);
                continue;
            }
            i++;
            if (text[i] != 'u')
            {
                read.Append(Escaped(text[i]));
                continue;
            }
            if (text.Length - i <= UnicodeDigits || !ushort.TryParse(
                text.Slice(i + 1, UnicodeDigits),
                NumberStyles.AllowHexSpecifier,
                CultureInfo.InvariantCulture,
                out var code))
            {
                return false;
            }
            read.Append((char)code);
            i += UnicodeDigits;
        }
        plain = read.ToString();
        return true;
    }

    private static char Escaped(char letter) => letter switch
    {
        't' => '\t',
        'n' => '\n',
        'r' => '\r',
        'f' => '\f',
        _ => letter,
    };

    private static int LineNumber(string text, int at)
    {
        var number = 1;
        for (var end = LineEnd(text, 0); end < at; end = LineEnd(text, end + 1))
        {
            var isPair = text[end] == '\r' && text[end + 1] == '\n';
            number += isPair ? 0 : 1;
        }
        return number;
    }

    private static bool IsBlank(char letter) => letter is ' ' or '\t' or '\f';
}
