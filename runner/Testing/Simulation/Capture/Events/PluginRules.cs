using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>Decides which changes reach a connector through its plugin and its publication.</summary>
internal sealed class PluginRules
{
    private readonly string[] _skipped;
    private readonly List<Regex> _excludedMessages;

    public PluginRules(ConnectSettings settings)
    {
        var isPgoutput = settings.OneOf("plugin.name", "decoderbufs", "pgoutput", "wal2json") == "pgoutput";
        var publication = new ConnectorPublication(settings);
        Publication = isPgoutput ? publication : null;
        _excludedMessages = settings.Patterns("message.prefix.exclude.list");
        _skipped = settings.List("skipped.operations") is [_, ..] given ? given : ["t"];
        if (_skipped.Any(static one => one is not ("c" or "u" or "d" or "t" or "none")))
        {
            throw settings.Refusal("skipped.operations", "Give some of c, u, d and t, or none.");
        }
    }

    /// <summary>Null unless the plugin is pgoutput.</summary>
    public ConnectorPublication? Publication { get; }

    public bool Skips(RowOperation operation) => _skipped.Contains($"{(char)operation}");

    public bool HasMessage(string prefix) =>
        Publication is not null && !_excludedMessages.Any(one => one.IsMatch(prefix));

    /// <summary>Only pgoutput has truncations.</summary>
    public bool Sends(RowChange change) =>
        Publication?.Sends(change) ?? change.Operation != RowOperation.Truncate;

    /// <summary>Returns the change as the plugin sends it.</summary>
    public RowChange Apply(RowChange change)
    {
        if (Publication is null || change.Operation == RowOperation.Read)
        {
            return change;
        }
        Publication.Check(change.Table);
        var stored = change.Table.Columns.Where(static one => !one.IsGenerated);
        return change with { Table = change.Table with { Columns = [.. stored] } };
    }
}
