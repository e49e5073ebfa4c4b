using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>A value of Kafka Connect with its schema.</summary>
/// <param name="Schema">The schema.</param>
/// <param name="Content">
/// Null, a bool, long, float, double, string, byte[] or <see cref="ScaledNumber"/>. A struct or an array has
/// an object[] of such contents.
/// </param>
internal sealed record ConnectValue(ConnectSchema Schema, object? Content)
{
    /// <summary>The fields of a struct. If the struct is null, so are they.</summary>
    public IEnumerable<(string Name, ConnectValue Value)> Fields =>
        (Schema.Fields ?? throw new ConnectorException($"A transform needs a struct, not a {Schema.Type}."))
            .Select((one, index) => (one.Name, one.Schema.Of(((object?[]?)Content)?[index])));

    public IEnumerable<ConnectValue> Items => ((object?[])Content!).Select(Schema.Items!.Of);

    /// <summary>As in Connect, a field that is null gives its default.</summary>
    public ConnectValue this[string name] => Find(name)?.OrDefault() ?? throw new ConnectorException(
        $"There is no field {name}, only {CallWords.List(Fields.Select(static one => one.Name))}. "
        + "Correct the name in the transform, or leave the table out with table.include.list.");

    public static ConnectValue Struct(string? name, params IEnumerable<(string, ConnectValue)> fields) =>
        ConnectSchema.Struct(name).Of(null).With(fields);

    public ConnectValue? Find(string name) => Fields.FirstOrDefault(one => one.Name == name).Value;

    public ConnectValue OrDefault() => Schema.Of(Content ?? Schema.Default);

    /// <summary>Throws for a text with the schema of an array, as each check of a schema does.</summary>
    public ConnectValue Validated() => this is { Schema.Items: not null, Content: string }
        ? throw new ConnectorException("table.expand.json.payload cannot expand a payload that is an array. "
            + "Put the array into an object, or turn that setting off.")
        : this;

    /// <summary>Returns this struct with the defaults in place of its nulls.</summary>
    public ConnectValue WithDefaults() =>
        Content is null ? this : With(Fields.Select(static one => (one.Name, one.Value.OrDefault())));

    /// <summary>Returns this struct with other fields.</summary>
    public ConnectValue With(IEnumerable<(string Name, ConnectValue Value)> fields)
    {
        var all = fields.ToList();
        return new(
            Schema with { Fields = all.ConvertAll(static one => (one.Name, one.Value.Schema)) },
            all.Select(static one => one.Value.Content).ToArray());
    }

    public ConnectValue Renamed(string name) => this with { Schema = Schema with { Name = name } };

    public bool HasContentOf(ConnectValue other) =>
        StructuralComparisons.StructuralEqualityComparer.Equals(Content, other.Content);
}

/// <summary>A transform or a converter has failed, as it would in Kafka Connect.</summary>
internal sealed class ConnectorException(string message) : InvalidOperationException(message);
