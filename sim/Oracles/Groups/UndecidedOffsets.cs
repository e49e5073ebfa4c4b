using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Holds back the records of open transactions in one __consumer_offsets partition. Of the records of one key
/// that take effect, the last in the log wins, whatever the order of the markers.
/// </summary>
internal sealed class UndecidedOffsets
{
    private readonly List<GroupLogEntry> _waiting = [];    // in log order; none is superseded

    /// <summary>Returns the partitions whose offset an open transaction may still change.</summary>
    public IEnumerable<TopicPartition> Of(string group) => _waiting
        .Select(static entry => (OffsetCommitKey)entry.Record!.Key)
        .Where(key => key.Group == group)
        .Select(static key => new TopicPartition(key.Topic, key.Partition))
        .Distinct()
        .Order();

    /// <summary>Applies the next entry of the log. Returns the records that take effect with it.</summary>
    public IReadOnlyList<LoggedRecord> Apply(GroupLogEntry entry)
    {
        if (entry is { Record: { } record, Producer: null })
        {
            _waiting.RemoveAll(other => other.Record!.Name == record.Name);
            return [record];
        }
        if (entry.Record is not null)
        {
            _waiting.Add(entry);
            return [];
        }
        var effective = new List<LoggedRecord>();
        var kept = new List<GroupLogEntry>();
        foreach (var waiting in _waiting)
        {
            if (waiting.Producer != entry.Producer)
            {
                kept.Add(waiting);
            }
            else if (entry.IsCommit)
            {
                kept.RemoveAll(other => other.Record!.Name == waiting.Record!.Name);
                effective.Add(waiting.Record!);
            }
        }
        _waiting.Clear();
        _waiting.AddRange(kept);
        return effective;
    }
}
