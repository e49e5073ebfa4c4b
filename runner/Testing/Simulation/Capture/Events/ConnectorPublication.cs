using System;
using System.Text.RegularExpressions;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>
/// The publication through which a connector with pgoutput gets its changes. The one that Debezium would
/// create exists only in these rules, so that a program's migration can still create its own.
/// </summary>
internal sealed class ConnectorPublication(ConnectSettings settings)
{
    private const string ModeSetting = "publication.autocreate.mode";

    private static readonly Regex PlainName = Regexes.Of(@"\A[a-z_][a-z0-9_$]*\z");

    private readonly string _mode =
        settings.OneOf(ModeSetting, "all_tables", "filtered", "disabled", "no_tables");

    public string Name { get; } = settings.Raw("publication.name") ?? "dbz_publication";

    /// <summary>True if each start of the connector replaces the publication's tables by its own.</summary>
    public bool IsFiltered => _mode == "filtered";

    /// <summary>True if the connector creates a missing publication for all tables.</summary>
    public bool IsForAllTables => _mode == "all_tables";

    public bool Sends(RowChange change) => Existing(change.Table) switch
    {
        null => _mode != "no_tables",
        { Reshapes: true } => true,
        var one => (one.HasTable || IsFiltered) && one.Operations.Contains((char)change.Operation),
    };

    /// <summary>
    /// Whether PostgreSQL would refuse an update or a delete of a table without a replica identity, only
    /// because the connector has put the table into the publication.
    /// </summary>
    public bool NeedsIdentity(RowChange change, bool isCaptured) => Existing(change.Table) is { } one
        ? IsFiltered && isCaptured && one.Operations.Contains((char)change.Operation)
        : IsForAllTables || (IsFiltered && isCaptured);

    /// <summary>Throws if Debezium could not have started with the publications of the database.</summary>
    public void Check(TableShape table)
    {
        var existing = Existing(table);
        if (existing is null && _mode == "disabled")
        {
            throw new ConnectorException(
                $"The publication {Name} does not exist. Create it in the schema, or change {ModeSetting}.");
        }
        if ((existing is null || IsFiltered) && !Name.Contains("${") && !PlainName.IsMatch(Name))
        {
            throw new ConnectorException($"Debezium cannot maintain the publication {Name}, because it does "
                + "not quote that name. Give publication.name only lower-case letters, digits and _.");
        }
        if (existing is { HasAllTables: true } && IsFiltered)
        {
            throw new ConnectorException($"Debezium cannot filter the publication {Name}, because it is for "
                + $"all tables. Remove it from the schema, or change {ModeSetting}.");
        }
        if (existing is { Reshapes: true })
        {
            throw new NotSupportedException("CaptureChanges has not built row filters, column lists and "
                + $"publish_via_partition_root. Remove them from {Name}.");
        }
    }

    /// <summary>Returns null unless the schema or a program has created the publication.</summary>
    public TablePublication? Existing(TableShape table) =>
        table.Publications.TryGetValue(Name, out var found) ? found : null;
}
