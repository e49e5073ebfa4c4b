using System;
using System.Buffers.Text;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Testbed.Testing.Common;

/// <summary>Lists the ways in which a program may print a secret that it was given.</summary>
internal static partial class SecretSpellings
{
    private const int EncodedLengthMin = 8;

    /// <summary>
    /// The escapes of HTML and of shells. Each program escapes other characters, so the spellings of a secret
    /// are too many to list, and the text is decoded instead.
    /// </summary>
    private static readonly (Regex Escape, Func<string, string> Decode)[] Escapes =
    [
        (Entity(), static it => WebUtility.HtmlDecode(it)),
        (QuoteInQuotes(), static _ => "'"),
        (Backslash(), static it => it.Length == 2 ? it[1..] : $"{(char)Convert.ToInt32(it[1..], 8)}"),
    ];

    /// <summary>
    /// Returns the secret and the secrets inside it, such as the password of user:password.
    /// </summary>
    public static IEnumerable<string> PartsOf(string secret)
    {
        var parts = Part().Matches(secret).Select(static it => it.Groups["part"].Value).ToList();
        var logins = parts.Append(secret).Where(static it => Base64.IsValid(it))
            .Select(static it => Encoding.UTF8.GetString(Convert.FromBase64String(it)))
            .Where(static it => it.Contains(':') && it.All(static letter => letter is >= ' ' and <= '~'))
            .Select(static it => it[(it.IndexOf(':') + 1)..]);
        return [secret, secret.TrimEnd('='), .. parts, .. logins, Uri.UnescapeDataString(secret),
            Unescaped(secret)];
    }

    /// <summary>Returns the secret as it is, and in JSON, Python, URLs, hex and Base64.</summary>
    public static IEnumerable<string> Of(string secret)
    {
        var bytes = Encoding.UTF8.GetBytes(secret);
        var text = Encoding.UTF8.GetString(bytes);    // JSON cannot encode half of a surrogate pair
        var escaped = JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).Value;
        string[] encoded = [Convert.ToHexStringLower(bytes), InBase64(bytes, 0), InBase64(bytes, 1),
            InBase64(bytes, 2)];
        var inPython = text.Replace(@"\", @"\\", StringComparison.Ordinal);
        string[] quoted = [inPython, inPython.Replace("'", @"\'", StringComparison.Ordinal)];
        return
        [
            .. quoted, .. quoted.Select(InPythonBytes),
            secret, escaped, JsonEncodedText.Encode(text).Value, Encoding.Latin1.GetString(bytes),
            string.Concat(escaped.Select(static it => char.IsAscii(it) ? $"{it}" : $"\\u{(int)it:x4}")),
            Uri.EscapeDataString(text), WebUtility.UrlEncode(text),
            .. bytes.Length >= EncodedLengthMin ? encoded : [],
        ];
    }

    /// <summary>
    /// Returns the text without each kind of escape that it has. For each index of a result, and for its end,
    /// the places have the index in the text.
    /// </summary>
    public static IEnumerable<(string Decoded, List<int> Places)> DecodingsOf(string text)
    {
        foreach (var (escape, decode) in Escapes.Where(it => it.Escape.IsMatch(text)))
        {
            var (places, end) = (new List<int>(), 0);
            var decoded = escape.Replace(text, found =>
            {
                var plain = decode(found.Value);
                places.AddRange(Enumerable.Range(end, found.Index - end));
                places.AddRange(Enumerable.Repeat(found.Index, plain.Length));
                end = found.Index + found.Length;
                return plain;
            });
            places.AddRange(Enumerable.Range(end, text.Length - end + 1));
            yield return (decoded, places);
        }
    }

    private static string InPythonBytes(string text) =>
        string.Concat(
            Encoding.UTF8.GetBytes(text).Select(static it => it < 0x80 ? $"{(char)it}" : $"\\x{it:x2}"));

    /// <summary>Returns the letters that depend only on these bytes, if others stand before them.</summary>
    private static string InBase64(byte[] bytes, int countBefore)
    {
        var letters = Convert.ToBase64String([.. new byte[countBefore], .. bytes]);
        return letters[(countBefore == 0 ? 0 : countBefore + 1)..((countBefore + bytes.Length) * 8 / 6)];
    }

    private static string Unescaped(string secret) => Escape().Replace(secret, static found =>
        found.Length == 2 ? found.Value[1..] : $"{(char)Convert.ToInt32(found.Value[2..], fromBase: 16)}");

    [GeneratedRegex(@"\\u[0-9a-fA-F]{4}|\\[\\""/]", RegexOptions.None, SecretForms.MatchMsMax)]
    private static partial Regex Escape();

    [GeneratedRegex(@"&#?\w{1,8};", RegexOptions.None, SecretForms.MatchMsMax)]
    private static partial Regex Entity();

    [GeneratedRegex(@"'\\''|'""'""'", RegexOptions.None, SecretForms.MatchMsMax)]
    private static partial Regex QuoteInQuotes();

    [GeneratedRegex(@"\\[^A-Za-z0-9]|\\[0-3][0-7]{2}", RegexOptions.None, SecretForms.MatchMsMax)]
    private static partial Regex Backslash();

    /// <summary>The token after a scheme, a password after a user, a cookie, or a line of a key.</summary>
    [GeneratedRegex(
        @"\A[A-Za-z]+ (?<part>\S{8,})\z|\A[^\s:]+:(?<part>.+)\z|(\A|; )[\w.-]+=(?<part>[^\s;]{8,})"
            + @"|(?<=\n|\\n|\A)(?<part>[\w+/=]{16,})(?=\r?\n|\\[rn]|\z)",
        RegexOptions.ExplicitCapture,
        SecretForms.MatchMsMax)]
    private static partial Regex Part();
}
