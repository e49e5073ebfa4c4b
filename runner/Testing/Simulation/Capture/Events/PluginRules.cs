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

    /// <summary>Returns the change as the plugin sends it, or null. Only pgoutput has truncations.</summary>
    public RowChange? Apply(RowChange change)
    {
        if (!_isPgoutput || change.Operation == RowOperation.Read)
        {
            return change.Operation == RowOperation.Truncate ? null : change;
        }
        var stored = change.Table.Columns.Where(static one => !one.IsGenerated);
        return IsPublished(change.Operation, change.Table.Publications.GetValueOrDefault(_publication))
            ? change with { Table = change.Table with { Columns = [.. stored] } }
            : null;
    }

    /// <summary>In the mode "filtered", Debezium puts its own tables into an existing publication.</summary>
    private bool IsPublished(RowOperation operation, TablePublication? publication) => publication switch
    {
        null when _creation == "disabled" => throw new ConnectorException($"The publication {_publication} "
            + "does not exist. Create it in the schema, or change publication.autocreate.mode."),
        null => true,
        { Reshapes: true } => throw new NotSupportedException("CaptureChanges has not built row filters, "
            + $"column lists and publish_via_partition_root. Remove them from {_publication}."),
        var one => (one.HasTable || _creation == "filtered") && one.Operations.Contains((char)operation),
    };
}
