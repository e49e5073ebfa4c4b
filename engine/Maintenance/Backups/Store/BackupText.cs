using System;
using System.Collections.Generic;
using System.Globalization;
using System.Text;
using Testbed.Foundation;

namespace Testbed.Maintenance.Backups;

/// <summary>The text of manifests and catalogs: lines of words, and a last line with the checksum.</summary>
internal static class BackupText
{
    public static byte[] Write(IEnumerable<string> lines)
    {
        var body = Encoding.UTF8.GetBytes($"{string.Join('\n', lines)}\n");
        return [.. body, .. SealOf(body)];
    }

    /// <summary>Returns the words of each line, or null if the text is damaged.</summary>
    public static IEnumerable<string[]>? TryRead(ReadOnlySpan<byte> text)
    {
        var body = text[..(text.TrimEnd((byte)'\n').LastIndexOf((byte)'\n') + 1)];
        return text[body.Length..].SequenceEqual(SealOf(body))
            ? LinesOf(Encoding.UTF8.GetString(body))
            : null;
    }

    public static long Number(string word) => long.Parse(word, CultureInfo.InvariantCulture);

    /// <summary>Splits one line at a time, because a large manifest has very many words.</summary>
    private static IEnumerable<string[]> LinesOf(string body)
    {
        for (var start = 0; body.IndexOf('\n', start) is >= 0 and var end; start = end + 1)
        {
            yield return body[start..end].Split(' ');
        }
    }

    private static byte[] SealOf(ReadOnlySpan<byte> body) =>
        Encoding.UTF8.GetBytes($"crc {Crc32C.Of(body)}\n");
}
