using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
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
    public static List<string[]>? TryRead(ReadOnlySpan<byte> text)
    {
        var body = text[..(text.TrimEnd((byte)'\n').LastIndexOf((byte)'\n') + 1)];
        return text[body.Length..].SequenceEqual(SealOf(body))
            ? [.. Encoding.UTF8.GetString(body).Split('\n')[..^1].Select(static it => it.Split(' '))]
            : null;
    }

    public static long Number(string word) => long.Parse(word, CultureInfo.InvariantCulture);

    private static byte[] SealOf(ReadOnlySpan<byte> body) =>
        Encoding.UTF8.GetBytes($"crc {Crc32C.Of(body)}\n");
}
