using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>The state of a connector that outlasts its crashes: its changes, and its saved offset.</summary>
internal sealed class ChangeFeed : IChangeTaker
{
    private readonly ConnectorSetup _setup;
    private readonly List<RowChange> _changes = [];

    /// <summary>Call outside the fiber. Takes the first snapshot.</summary>
    public ChangeFeed(ChangeSlot slot, ConnectorSetup setup)
    {
        (Slot, _setup) = (slot, setup);
        if (setup.SnapshotMode is not ("never" or "no_data") && !TryAddSnapshot())
        {
            throw new InvalidOperationException(
                "A program has locked a table of the snapshot. Call CaptureChanges before time passes.");
        }
        if (setup.Streams)
        {
            slot.Takers.Add(this);
        }
    }

    public ChangeSlot Slot { get; }

    public TableFilter Tables => _setup.Tables;

    public bool HasPublication => _setup.Plugin.Publication is not null;

    /// <summary>The other connectors that replace the tables of this connector's publication.</summary>
    public List<ConnectorSetup> Rivals { get; } = [];

    public IReadOnlyList<RowChange> Changes => _changes;

    /// <summary>The changes that no restart repeats. At most <see cref="SentCount"/>.</summary>
    public int SavedCount { get; private set; }

    /// <summary>The changes that a task has begun to publish.</summary>
    public int SentCount { get; private set; }

    /// <summary>The latest start of the connector; null before the first.</summary>
    public ProcessHost? Host { get; set; }

    /// <summary>The first error with which the connector must fail the test, if any.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>A change that never reaches the connector must not keep the run busy.</summary>
    public void Take(RowChange change)
    {
        if (!_setup.Plugin.Sends(change) || _setup.Plugin.Skips(change.Operation))
        {
            return;
        }
        _changes.Add(change);
        if (Rivals.Find(one => !one.Tables.Has(change.Table.Schema, change.Table.Name)) is { } rival)
        {
            Failure ??= new ConnectorException($"Debezium can lose {change}, because each start of "
                + $"{rival.Name ?? "another connector"} removes that table from the publication "
                + $"{rival.Plugin.Publication!.Name}. Give each connector its own publication.name.");
        }
    }

    public void OnMissingIdentity(RowChange change)
    {
        var table = change.Table;
        if (_setup.Plugin.Publication is { } publication
            && publication.NeedsIdentity(change, isCaptured: Tables.Has(table.Schema, table.Name)))
        {
            Failure ??= new ConnectorException($"PostgreSQL would refuse {change}, because Debezium puts "
                + $"that table into the publication {publication.Name}, and it has no replica identity. Give "
                + "it a primary key or REPLICA IDENTITY FULL, or keep it out of the publication.");
        }
    }

    public void OnMessage(string prefix)
    {
        if (_setup.Plugin.HasMessage(prefix))
        {
            Failure ??= new NotSupportedException("CaptureChanges has not built pg_logical_emit_message. Use "
                + $"an outbox table, or add {prefix} to message.prefix.exclude.list.");
        }
    }

    public void Wake()
    {
        if (Host is { Calls.IsLive: true })
        {
            Host.Process.Wake();
        }
    }

    public void OnSending(int index)
    {
        Invariant.Assert(index >= SavedCount);
        Invariant.Assert(index <= SentCount);
        SentCount = Math.Max(SentCount, index + 1);
    }

    public void Save(int count)
    {
        Invariant.Assert(count >= SavedCount);
        Invariant.Assert(count <= SentCount);
        SavedCount = count;
    }

    /// <summary>Call outside the fiber. Returns false while a table is locked.</summary>
    public bool TryAddSnapshot()
    {
        if (Slot.TryReadRows(Tables) is not { } rows)
        {
            return false;
        }
        _changes.AddRange(rows.Select((row, index) => row with
        {
            SnapshotMark = index switch
            {
                _ when index == rows.Count - 1 => "last",
                0 => "first",
                _ when rows[index + 1].Table != row.Table => "last_in_data_collection",
                _ => rows[index - 1].Table != row.Table ? "first_in_data_collection" : "true",
            },
        }));
        return true;
    }
}
