using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation;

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
        if (setup.SnapshotMode != "initial_only")
        {
            slot.Takers.Add(this);
        }
    }

    public ChangeSlot Slot { get; }

    public TableFilter Tables => _setup.Tables;

    public IReadOnlyList<RowChange> Changes => _changes;

    /// <summary>The changes that no restart repeats. At most <see cref="SentCount"/>.</summary>
    public int SavedCount { get; private set; }

    /// <summary>The changes that a task has begun to publish.</summary>
    public int SentCount { get; private set; }

    /// <summary>The latest start of the connector; null before the first.</summary>
    public ProcessHost? Host { get; set; }

    /// <summary>The prefix of a logical decoding message that Debezium would publish, if any.</summary>
    public string? MessagePrefix { get; private set; }

    /// <summary>A change that never reaches the connector must not keep the run busy.</summary>
    public void Take(RowChange change)
    {
        if (_setup.Plugin.Sends(change) && !_setup.Plugin.Skips(change.Operation))
        {
            _changes.Add(change);
        }
    }

    public void OnMessage(string prefix) =>
        MessagePrefix ??= _setup.Plugin.HasMessage(prefix) ? prefix : null;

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
