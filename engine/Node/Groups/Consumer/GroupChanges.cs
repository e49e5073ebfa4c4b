using System;
using System.Collections.Generic;
using Testbed.Wire;

namespace Testbed.Node.Groups;

/// <summary>
/// Collects the records of one operation on a group. Each record is applied to the group as it is
/// added, so that the state in memory always matches the records.
/// </summary>
internal sealed class GroupChanges(Action<ICoordinatorKey, ICoordinatorValue?> apply)
{
    private readonly List<GroupRecord> _records = [];

    public GroupChanges(ConsumerGroup group)
        : this(group.Apply)
    {
    }

    public IReadOnlyList<GroupRecord> Records => _records;

    public void Add(GroupRecord record)
    {
        apply(record.Key, record.Value);
        _records.Add(record);
    }

    public void Add(IEnumerable<GroupRecord> records)
    {
        foreach (var record in records)
        {
            Add(record);
        }
    }
}
