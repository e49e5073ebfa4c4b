using System;
using System.Text.RegularExpressions;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>The form of one PostgreSQL type in Debezium's records.</summary>
/// <param name="Schema">The schema of a required column without a default.</param>
/// <param name="Zero">The text that stands in for a required value that the log lacks.</param>
/// <param name="Parse">Reads PostgreSQL's text.</param>
internal sealed record ColumnFormat(ConnectSchema Schema, string Zero, Func<string, object> Parse)
{
    private const string WithDefaults = "bool|bit|varbit|bpchar|varchar|text|numeric|float?|int?|json|jsonb"
        + "|xml|uuid|date|time|timestamp|timestamptz|interval";

    private static readonly Regex Call = Regexes.Of(@"^\(?[\w.""]+\(");

    public ConnectSchema SchemaOf(ColumnShape column) =>
        Schema with { IsOptional = !column.IsRequired, Default = DefaultOf(column) };

    /// <summary>Debezium takes the first literal, or a zero for the result of a function.</summary>
    private object? DefaultOf(ColumnShape column)
    {
        if (column.Default is not { } sql || sql.StartsWith("NULL::", StringComparison.Ordinal)
            || Schema.Fields is not null
            || (column.Type.Labels is null && !Wildcards.Match(WithDefaults, column.Type.Name)))
        {
            return null;
        }
        try
        {
            return Parse(column.Type.Name switch
            {
                _ when !Call.IsMatch(sql) => sql.Split('\'') is [_, var literal, ..] ? literal : sql,
                "json" or "jsonb" => "{}",
                "uuid" => $"{Guid.Empty}",
                _ => Zero,
            });
        }
        catch (Exception error) when (error is FormatException or OverflowException)
        {
            return null;
        }
    }
}
