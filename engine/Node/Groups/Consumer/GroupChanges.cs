using System.Collections.Generic;

namespace Testbed.Node.Groups;

/// <summary>
/// Collects the records of one operation on a consumer group. Each record is applied to the group as it is
/// added, so that the state in memory always matches the records.
/// </summary>
internal sealed class GroupChanges(ConsumerGroup group)
{
    private readonly List<GroupRecord> _records = [];

    public IReadOnlyList<GroupRecord> Records => _records;

    public void Add(GroupRecord record)
    {
        group.Apply(record.Key, record.Value);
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
