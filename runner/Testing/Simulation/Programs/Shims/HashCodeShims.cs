using System;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// The hash codes of strings and objects differ between processes. Programs choose a worker by them, and
/// libraries order their own maps by them.
/// </summary>
internal static class HashCodeShims
{
    [Replaces(typeof(object))]
    public static int GetHashCode(object self) => self switch
    {
        string text => GetHashCode(text.AsSpan()),
        Uri { IsAbsoluteUri: true } uri => GetHashCode(
            uri.GetComponents(UriComponents.HttpRequestUrl, UriFormat.Unescaped).ToUpperInvariant().AsSpan()),
        Type type => GetHashCode(type.ToString().AsSpan()),
        _ => self.GetHashCode(),
    };

    [Replaces(typeof(string))]
    public static int GetHashCode(ReadOnlySpan<char> text) =>
        unchecked((int)XxHash32.HashToUInt32(MemoryMarshal.AsBytes(text)));

    [Replaces(typeof(string))]
    public static int GetHashCode(string self, StringComparison comparison) => comparison switch
    {
        StringComparison.Ordinal => GetHashCode(self.AsSpan()),
        StringComparison.OrdinalIgnoreCase => GetHashCode(self.ToUpperInvariant().AsSpan()),
        _ => 0,    // a culture finds very different strings equal
    };

    /// <summary>For a key whose type is a type parameter.</summary>
    public static int OfKey<T>(ref T key) => typeof(T).IsValueType ? key!.GetHashCode() : GetHashCode(key!);
}
