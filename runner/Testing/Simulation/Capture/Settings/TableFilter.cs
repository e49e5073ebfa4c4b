using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>The include and exclude lists of a connector.</summary>
/// <param name="settings">The connector's settings.</param>
/// <param name="hasOldNames">True for Debezium 1, which also reads whitelists and blacklists.</param>
internal sealed class TableFilter(ConnectSettings settings, bool hasOldNames)
{
    private readonly NameLists _schemas = NameLists.Of(settings, "schema", hasOldNames);
    private readonly NameLists _tables = NameLists.Of(settings, "table", hasOldNames);
    private readonly NameLists _columns = NameLists.Of(settings, "column", hasOldNames);
    private readonly NameLists _snapshot = new(settings.Patterns("snapshot.include.collection.list"), []);

    public bool Has(string schema, string table) => !Wildcards.Match("pg_*|information_schema", schema)
        && table != "spatial_ref_sys" && _schemas.Has(schema) && _tables.Has($"{schema}.{table}");

    public bool HasColumn(string fullName) => _columns.Has(fullName);

    /// <summary>A snapshot follows the order of table.include.list.</summary>
    public IEnumerable<(string Schema, string Name)> ForSnapshot(IEnumerable<(string, string)> tables) =>
        from (string Schema, string Name) table in tables
        let name = $"{table.Schema}.{table.Name}"
        where Has(table.Schema, table.Name) && _snapshot.Has(name)
        orderby _tables.Included.FindIndex(one => one.IsMatch(name))
        select table;

    private sealed record NameLists(List<Regex> Included, List<Regex> Excluded)
    {
        public static NameLists Of(ConnectSettings settings, string kind, bool hasOldNames)
        {
            var lists = new NameLists(Read("include.list", "whitelist"), Read("exclude.list", "blacklist"));
            return lists is ([], _) or (_, [])
                ? lists
                : throw settings.Refusal($"{kind}.exclude.list", $"Give only that or {kind}.include.list.");

            List<Regex> Read(string name, string oldName) => settings.Below(kind)
                .Patterns(hasOldNames && settings.Text($"{kind}.{name}") is null ? oldName : name);
        }

        public bool Has(string name) => Included.Count > 0
            ? Included.Any(one => one.IsMatch(name))
            : !Excluded.Any(one => one.IsMatch(name));
    }
}
