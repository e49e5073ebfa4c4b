using System.Collections.Generic;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>A schema of Kafka Connect.</summary>
/// <param name="Type">The name that JsonConverter writes, such as "int32" or "struct".</param>
internal sealed record ConnectSchema(string Type)
{
    public static ConnectSchema Text { get; } = new("string");

    public static ConnectSchema Int { get; } = new("int32");

    public static ConnectSchema Long { get; } = new("int64");

    public static ConnectSchema Bytes { get; } = new("bytes");

    public bool IsOptional { get; init; }

    public string? Name { get; init; }

    public int? Version { get; init; }

    public string? Doc { get; init; }

    public IReadOnlyList<(string Name, string Value)> Parameters { get; init; } = [];

    public object? Default { get; init; }

    /// <summary>Not null for a struct.</summary>
    public IReadOnlyList<(string Name, ConnectSchema Schema)>? Fields { get; init; }

    /// <summary>Not null for an array.</summary>
    public ConnectSchema? Items { get; init; }

    public static ConnectSchema Struct(string? name, params IEnumerable<(string, ConnectSchema)> fields) =>
        new("struct") { Name = name, Fields = [.. fields] };

    public static ConnectSchema ArrayOf(ConnectSchema items) => new("array") { Items = items };

    public ConnectSchema Optional() => this with { IsOptional = true };

    /// <summary>Returns the first version of a logical type.</summary>
    public ConnectSchema Named(string name, params (string, string)[] parameters) =>
        this with { Name = name, Version = 1, Parameters = parameters };

    public ConnectValue Of(object? content) => new(this, content);
}
