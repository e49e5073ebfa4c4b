using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;

namespace Testbed.Testing.Simulation;

/// <summary>Decides which changes reach a connector through its plugin and its publication.</summary>
internal sealed class PluginRules
{
    private readonly string[] _skipped;
    private readonly string _publication;
    private readonly string _creation;
    private readonly List<Regex> _excludedMessages;
    private readonly bool _isPgoutput;

    public PluginRules(ConnectSettings settings)
    {
        _isPgoutput = settings.OneOf("plugin.name", "decoderbufs", "pgoutput", "wal2json") == "pgoutput";
        _publication = settings.Raw("publication.name") ?? "dbz_publication";
        _creation = settings.OneOf("publication.autocreate.mode", "all_tables", "filtered", "disabled");
        _excludedMessages = settings.Patterns("message.prefix.exclude.list");
        _skipped = settings.List("skipped.operations") is [_, ..] given ? given : ["t"];
        if (_skipped.Any(static one => one is not ("c" or "u" or "d" or "t" or "none")))
        {
            throw settings.Refusal("skipped.operations", "Give some of c, u, d and t, or none.");
        }
    }

    public bool Skips(RowOperation operation) => _skipped.Contains($"{(char)operation}");

    public bool HasMessage(string prefix) =>
        _isPgoutput && !_excludedMessages.Any(one => one.IsMatch(prefix));

    /// <summary>
    /// Only pgoutput has truncations. In the mode "filtered", Debezium adds its tables to the publication.
    /// </summary>
    public bool Sends(RowChange change) => _isPgoutput
        ? PublicationOf(change) is not { Reshapes: false } one
            || ((one.HasTable || _creation == "filtered") && one.Operations.Contains((char)change.Operation))
        : change.Operation != RowOperation.Truncate;

    /// <summary>Returns the change as the plugin sends it.</summary>
    public RowChange Apply(RowChange change) => PublicationOf(change) switch
    {
        _ when !_isPgoutput || change.Operation == RowOperation.Read => change,
        null when _creation == "disabled" => throw new ConnectorException($"The publication {_publication} "
            + "does not exist. Create it in the schema, or change publication.autocreate.mode."),
        { Reshapes: true } => throw new NotSupportedException("CaptureChanges has not built row filters, "
            + $"column lists and publish_via_partition_root. Remove them from {_publication}."),
        _ => change with { Table = WithoutGenerated(change.Table) },
    };

    private static TableShape WithoutGenerated(TableShape table) =>
        table with { Columns = [.. table.Columns.Where(static one => !one.IsGenerated)] };

    private TablePublication? PublicationOf(RowChange change) =>
        change.Table.Publications.GetValueOrDefault(_publication);
}
