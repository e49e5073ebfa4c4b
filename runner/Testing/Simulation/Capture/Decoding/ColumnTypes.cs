using System.Collections.Generic;
using System.Globalization;
using Testbed.Testing.Simulation.Servers;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>Looks up the types of one database. A domain counts as its base type.</summary>
internal sealed class ColumnTypes(PostgresLink link)
{
    private readonly Dictionary<string, string?[]> _rows = [];    // by oid

    public ColumnType Named(string name) => Of(
        link.Query($"select coalesce(to_regtype({SqlRewriter.Literal(name)}), 'text')::oid")[0][0]!, -1);

    public ColumnType Of(string oid, int modifier)
    {
        var row = _rows[oid] = _rows.GetValueOrDefault(oid) ?? link.Query(
            "select typtype, typcategory, typname, typelem, typbasetype, typtypmod from pg_type "
            + $"where oid = {oid}")[0];
        var type = new ColumnType(row[2]!, modifier);
        return row switch
        {
            ["d", .., var inner, var own] => Of(inner!, int.Parse(own!, CultureInfo.InvariantCulture)),
            [_, "A", _, var element, ..] => type with { Element = Of(element!, modifier) },
            ["e", ..] => type with
            {
                Labels = link.Query("select string_agg(enumlabel, ',' order by enumsortorder) from pg_enum "
                    + $"where enumtypid = {oid}")[0][0] ?? "",
            },
            _ => type,
        };
    }
}

/// <summary>A type of PostgreSQL.</summary>
/// <param name="Name">Its name in pg_type, such as "int4".</param>
/// <param name="Modifier">Encodes its length or precision; -1 for none.</param>
internal sealed record ColumnType(string Name, int Modifier)
{
    /// <summary>Not null for an array.</summary>
    public ColumnType? Element { get; init; }

    /// <summary>For an enum, its values with commas between them.</summary>
    public string? Labels { get; init; }
}
