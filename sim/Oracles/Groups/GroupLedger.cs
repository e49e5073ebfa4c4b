using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// The groups of one __consumer_offsets partition according to its log, from the time a node loads the
/// partition until it unloads it.
/// </summary>
/// <param name="loaded">The time at which the node finished loading.</param>
/// <param name="earlier">The ledger of the node's previous term as coordinator, or null.</param>
internal sealed class GroupLedger(Instant loaded, GroupLedger? earlier)
{
    public const long NoOffset = -1;

    private readonly SortedDictionary<string, LoggedGroup> _groups = new(StringComparer.Ordinal);
    private readonly SortedDictionary<(string, TopicPartition), List<(Instant At, long Offset)>> _offsets =
        new(TextOrder.Before<TopicPartition>());

    private Instant _left = Instant.Never;
    private GroupLedger? _earlier = earlier;

    /// <summary>True if some records are unknown, so that the groups cannot be checked.</summary>
    public bool IsPartial { get; init; }

    public bool IsLeft => _left != Instant.Never;

    public UndecidedOffsets Undecided { get; } = new();

    public IReadOnlyCollection<string> Names => _groups.Keys;

    public LoggedGroup Of(string group) => _groups.GetValueOrDefault(group) ?? LoggedGroup.Empty;

    /// <summary>
    /// Applies the records that the node loaded. The node may serve only the last committed offset of each
    /// group and partition, so earlier commits are not remembered.
    /// </summary>
    public void Load(IEnumerable<GroupLogEntry> entries)
    {
        foreach (var record in entries.SelectMany(Undecided.Apply))
        {
            _groups[record.Group] = Of(record.Group).With(record);
        }
        foreach (var (name, group) in _groups)
        {
            foreach (var (partition, committed) in group.Offsets)
            {
                _offsets.Add((name, partition), [(loaded, committed.Offset)]);
            }
        }
    }

    public void Add(GroupLogEntry entry, Instant now)
    {
        foreach (var record in Undecided.Apply(entry))
        {
            Add(record, now);
        }
    }

    /// <summary>
    /// Drops the previous term's ledger, once no response from that term can still be in flight.
    /// </summary>
    public void ForgetEarlier() => _earlier = null;

    public void Leave(Instant now) => _left = IsLeft ? _left : now;

    /// <summary>
    /// Whether this was the group's committed offset on the node at any time after <paramref name="since"/>.
    /// </summary>
    public bool HasKnown(string group, TopicPartition partition, long offset, Instant since)
    {
        if (_left < since)
        {
            return false;
        }
        if (IsPartial || _earlier?.HasKnown(group, partition, offset, since) == true)
        {
            return true;
        }
        if (!_offsets.TryGetValue((group, partition), out var offsets))
        {
            return offset == NoOffset;
        }
        for (var i = offsets.Count - 1; i >= 0; i--)
        {
            if (offsets[i].Offset == offset)
            {
                return true;
            }
            if (offsets[i].At < since)
            {
                return false;    // older values were replaced before the time in question
            }
        }
        return false;
    }

    private void Add(LoggedRecord record, Instant now)
    {
        _groups[record.Group] = Of(record.Group).With(record);
        if (record.Key is OffsetCommitKey key)
        {
            var offsetKey = (key.Group, new TopicPartition(key.Topic, key.Partition));
            if (!_offsets.TryGetValue(offsetKey, out var offsets))
            {
                offsets = [(loaded, NoOffset)];
                _offsets.Add(offsetKey, offsets);
            }
            offsets.Add((now, (record.Value as OffsetCommitValue)?.Offset ?? NoOffset));
        }
    }
}
