using System;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Accesses;

/// <summary>
/// Lists the types that two overlapping calls corrupt, so that the overlap itself fails a test. With any
/// other type, only an outcome does.
/// </summary>
internal static class UnsafeTypes
{
    /// <summary>The classes that derive from these are unsafe too.</summary>
    private const string WithSubclasses = "System.Collections.Generic.List`1|System.*.Generic.Dictionary`2"
        + "|System.*.Generic.HashSet`1|System.*.Generic.Queue`1|System.*.Generic.Stack`1"
        + "|System.*.Generic.Sorted*`?|System.*.Generic.LinkedList`1|System.*.Generic.PriorityQueue`2"
        + "|System.*.Generic.OrderedDictionary`2|System.Security.Cryptography.HashAlgorithm"
        + "|Microsoft.EntityFrameworkCore.DbContext";

    /// <summary>A class that derives from one of these may add a lock, as a synchronized list does.</summary>
    private const string Alone = "System.Text.StringBuilder|System.IO.MemoryStream|System.IO.StringWriter"
        + "|System.IO.StreamWriter|System.Buffers.ArrayBufferWriter`1|System.Collections.ArrayList"
        + "|System.Collections.Queue|System.Collections.Stack|System.Collections.SortedList"
        + "|System.Collections.ObjectModel.ObservableCollection`1|System.Text.Json.Nodes.JsonObject"
        + "|System.Text.Json.Nodes.JsonArray|System.Security.Cryptography.IncrementalHash";

    /// <summary>Returns the name for a story if the type is listed; otherwise null.</summary>
    public static string? NameOf(Type type) =>
        Wildcards.Match(Alone, FullName(type)) ? type.Name.Split('`')[0] : InheritedName(type);

    /// <summary>A program has its own copy of EF Core's types, so only the name tells.</summary>
    private static string? InheritedName(Type? type) => type switch
    {
        null => null,
        { Namespace: "Microsoft.EntityFrameworkCore", Name: "DbSet`1" } => "DbContext",
        _ when Wildcards.Match(WithSubclasses, FullName(type)) => type.Name.Split('`')[0],
        _ => InheritedName(type.BaseType),
    };

    private static string FullName(Type type) => $"{type.Namespace}.{type.Name}";
}
