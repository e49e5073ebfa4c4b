using System;
using System.Buffers;

namespace Testbed.Net;

/// <summary>Checks the keys of objects. A valid key cannot lead out of the store's folder.</summary>
internal static class ObjectKeys
{
    private static readonly SearchValues<char> Allowed =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789.-_");

    public static bool IsKey(ReadOnlySpan<char> key)
    {
        foreach (var part in key.Split('/'))
        {
            if (!IsPart(key[part]))
            {
                return false;
            }
        }
        return true;
    }

    public static bool IsFolder(ReadOnlySpan<char> folder) =>
        folder.IsEmpty || (folder[^1] == '/' && IsKey(folder[..^1]));

    public static bool IsPart(ReadOnlySpan<char> part) =>
        part is not ("" or "." or "..") && !part.ContainsAnyExcept(Allowed);
}
