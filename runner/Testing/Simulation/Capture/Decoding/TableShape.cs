using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Testing.Simulation.Servers;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>A table as the catalog describes it just after a commit.</summary>
internal sealed record TableShape(string Schema, string Name, IReadOnlyList<ColumnShape> Columns)
{
    // With 0 in place of the table, pg_get_expr takes no lock that a program could hold.
    private const string ColumnsSql = """
        select attname, atttypid, atttypmod, attnotnull, attgenerated <> '',
          (select pg_get_expr(adbin, 0) from pg_attrdef
            where (adrelid, adnum, attgenerated) = (attrelid, attnum, '')),
          (select array_position(indkey[0:indnkeyatts - 1], attnum) from pg_index
            where indrelid = attrelid and indisunique and indexprs is null
            order by indisprimary desc, indexrelid::regclass::text collate "C" limit 1)
        from pg_attribute where attnum > 0 and not attisdropped
        """;

    /// <summary>All publications of the database, by name.</summary>
    public required IReadOnlyDictionary<string, TablePublication> Publications { get; init; }

    public string FullName => $"{Schema}.{Name}";

    public static string SqlName(string schema, string name) =>
        $"{SqlRewriter.Name(schema)}.{SqlRewriter.Name(name)}";

    /// <summary>A table that its own transaction has dropped has no columns.</summary>
    public static TableShape Read(PostgresLink link, ColumnTypes types, string schema, string name)
    {
        var table = $"to_regclass({SqlRewriter.Literal(SqlName(schema, name))})";
        var columns = link.Query($"{ColumnsSql} and attrelid = {table} order by attnum").ConvertAll(row =>
            new ColumnShape(row[0]!, types.Of(row[1]!, int.Parse(row[2]!, CultureInfo.InvariantCulture)))
            {
                IsRequired = row[3] == "t",
                IsGenerated = row[4] == "t",
                Default = row[5],
                KeyIndex = row[6] is { } index ? int.Parse(index, CultureInfo.InvariantCulture) : null,
            });
        var publications = link.Query("select from pg_publication") is [] ? [] : link.Query($"""
            select pubname, concat(case when pubinsert then 'c' end, case when pubupdate then 'u' end,
                case when pubdelete then 'd' end, case when pubtruncate then 't' end),
              {table} in (select relid from pg_get_publication_tables(pubname)),
              pubviaroot or exists (select from pg_publication_rel r where prpubid = p.oid
                and prrelid = {table} and jsonb_strip_nulls(to_jsonb(r)) ?| array['prqual', 'prattrs']),
              puballtables
            from pg_publication p
            """);
        return new(schema, name, columns)
        {
            Publications = publications.ToDictionary(
                static row => row[0]!,
                static row => new TablePublication(row[1]!, row[2] == "t", row[3] == "t", row[4] == "t")),
        };
    }

    /// <summary>Whether PostgreSQL refuses updates and deletes once a publication has the table.</summary>
    public static bool LacksReplicaIdentity(PostgresLink link, string schema, string name) => link.Query($"""
        select from pg_class c
        where oid = to_regclass({SqlRewriter.Literal(SqlName(schema, name))}) and relkind = 'r'
          and relreplident <> 'f' and not exists (select from pg_index where indrelid = c.oid and indimmediate
            and case relreplident when 'd' then indisprimary when 'i' then indisreplident end)
        """) is not [];

    /// <summary>Has the columns of the row, whose transaction may have altered the table later.</summary>
    public TableShape For(IReadOnlyList<DecodedValue> row, ColumnTypes types) => this with
    {
        Columns =
        [
            .. row.Select(value => Columns.FirstOrDefault(one => one.Name == value.Column)
                ?? new ColumnShape(value.Column, types.Named(value.Type))),
        ],
    };
}

/// <summary>One column of a table.</summary>
internal sealed record ColumnShape(string Name, ColumnType Type)
{
    public bool IsRequired { get; init; }

    public bool IsGenerated { get; init; }

    /// <summary>The SQL of its default, if it has one.</summary>
    public string? Default { get; init; }

    /// <summary>Its place in the primary key, or else in the first unique index.</summary>
    public int? KeyIndex { get; init; }
}

/// <summary>The part of a publication that concerns one table.</summary>
/// <param name="Operations">The letters of the operations that it publishes.</param>
/// <param name="HasTable">Whether the table is a member.</param>
/// <param name="Reshapes">Whether it has a row filter, a column list or publish_via_partition_root.</param>
/// <param name="HasAllTables">Whether it was created FOR ALL TABLES.</param>
internal sealed record TablePublication(string Operations, bool HasTable, bool Reshapes, bool HasAllTables);
