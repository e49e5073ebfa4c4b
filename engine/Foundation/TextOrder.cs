using System;
using System.Collections.Generic;
using System.Collections.Immutable;

namespace Testbed.Foundation;

/// <summary>Ordinal orders for keys with text. The default order of .NET depends on the culture.</summary>
internal static class TextOrder
{
    public static ImmutableSortedDictionary<string, T> Empty<T>() =>
        ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal);

    public static ImmutableSortedDictionary<string, T> Of<T>(ImmutableSortedDictionary<string, T> map) =>
        map.WithComparers(StringComparer.Ordinal);

    /// <summary>Orders pairs whose text comes after another value.</summary>
    public static IComparer<(T, string)> After<T>()
        where T : struct, IComparable<T> => Comparer<(T Other, string Text)>.Create(static (a, b) =>
            a.Other.CompareTo(b.Other) is not 0 and var sign ? sign : string.CompareOrdinal(a.Text, b.Text));

    /// <summary>Orders pairs whose text comes before another value.</summary>
    public static IComparer<(string, T)> Before<T>()
        where T : struct, IComparable<T> => Comparer<(string Text, T Other)>.Create(static (a, b) =>
            string.CompareOrdinal(a.Text, b.Text) is not 0 and var sign ? sign : a.Other.CompareTo(b.Other));
}
