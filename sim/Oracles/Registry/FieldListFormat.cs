using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Registry;

namespace Testbed.Sim.Oracles;

/// <summary>
/// The simulator's schema language: fields such as `id:int name:text`. A reader needs each field that it
/// shares with the writer to have the same type. It also needs each field whose type ends with `!`. A schema
/// also has the fields of its references, after their names. A new schema must not have the type `?`.
/// </summary>
internal sealed class FieldListFormat : ISchemaFormat
{
    /// <summary>The value of the parameter format that also shows the fields of the references.</summary>
    public const string Flat = "flat";

    /// <summary>The format stands in for the default type, so requests need no schemaType.</summary>
    public string Name => SchemaContent.Avro;

    public IParsedSchema Parse(string text, IReadOnlyList<ReferencedSchema> references)
    {
        var fields = FieldsOf(text);
        if (fields.FirstOrDefault(static it => !it.Contains(':')) is { } untyped)
        {
            throw new InvalidSchemaException($"{untyped} has no type");
        }
        var imported = references.SelectMany(it => FieldsOf(it.Text), (it, field) => $"{it.Name}.{field}");
        return new FieldList(fields, [.. fields, .. imported]);
    }

    private static string[] FieldsOf(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private sealed record FieldList(string[] Own, string[] All) : IParsedSchema
    {
        public string Canonical => string.Join(' ', Own);

        public string Normalized => string.Join(' ', Own.Order(StringComparer.Ordinal));

        public void ValidateAsNew()
        {
            if (Array.Find(Own, static it => it.EndsWith('?')) is { } outdated)
            {
                throw new InvalidSchemaException($"{outdated} has an outdated type");
            }
        }

        public string? Formatted(string format) => format == Flat ? string.Join(' ', All) : null;

        public IReadOnlyList<string> ReasonsNotToRead(IParsedSchema writer) =>
        [
            .. from read in All
               let written = Array.Find(((FieldList)writer).All, it => NameOf(it) == NameOf(read))
               where written is null ? read.EndsWith('!') : written != read
               select $"{read} is {written ?? "missing"}",
        ];

        private static string NameOf(string typed) => typed.Split(':')[0];
    }
}
