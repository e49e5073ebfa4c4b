using System.Collections.Generic;
using System.Linq;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Interop;

/// <summary>
/// The history in `__consumer_offsets` of a group that reads one topic: commits and assignments in log order.
/// </summary>
internal sealed class LoggedHistory
{
    private readonly SortedDictionary<int, List<LoggedCommit>> _commits = [];
    private readonly SortedDictionary<string, int[]> _owners = [];    // partitions by member id
    private readonly List<string> _conflicts = [];

    /// <summary>Partitions that two members had at once, in words.</summary>
    public IReadOnlyList<string> Conflicts => _conflicts;

    /// <summary>The ids of the members that currently have an assignment.</summary>
    public IEnumerable<string> Owners => _owners.Keys;

    /// <summary>How often partitions have been shared out, to all or to one.</summary>
    public int GenerationCount { get; private set; }

    public IReadOnlyList<LoggedCommit> CommitsIn(int partition) =>
        _commits.TryGetValue(partition, out var commits) ? commits : [];

    /// <summary>Takes records that were written together: between them nothing has to hold.</summary>
    public void Add(IEnumerable<(ICoordinatorKey Key, ICoordinatorValue? Value)> batch)
    {
        var hasChanged = false;
        foreach (var (key, value) in batch)
        {
            if (key is OffsetCommitKey offset)
            {
                Add(offset.Partition, (OffsetCommitValue)value!);
                continue;
            }
            hasChanged |= Share(key, value);
        }
        if (hasChanged)
        {
            GenerationCount++;
            FindConflicts();
        }
    }

    private void Add(int partition, OffsetCommitValue value)
    {
        if (!_commits.TryGetValue(partition, out var commits))
        {
            commits = [];
            _commits.Add(partition, commits);
        }
        commits.Add(new LoggedCommit(value.Offset, value.CommitTimestamp, GenerationCount));
    }

    private bool Share(ICoordinatorKey key, ICoordinatorValue? value)
    {
        switch (key)
        {
            case GroupMetadataKey:
                _owners.Clear();
                foreach (var member in ((GroupMetadataValue?)value)?.Members ?? [])
                {
                    _owners[member.MemberId] = Assigned(member);
                }
                return true;
            case ConsumerGroupCurrentMemberAssignmentKey member:
                _owners.Remove(member.MemberId);
                if (value is ConsumerGroupCurrentMemberAssignmentValue has)
                {
                    // A member still owns the partitions that are pending revocation.
                    var topics = has.AssignedPartitions.Concat(has.PartitionsPendingRevocation);
                    _owners[member.MemberId] = [.. topics.SelectMany(static topic => topic.Partitions)];
                }
                return true;
            default:
                return false;
        }
    }

    private static int[] Assigned(GroupMetadataValueMemberMetadata member) =>
    [
        .. VersionPrefix.ReadOrNull<ConsumerProtocolAssignment>(member.Assignment)?.AssignedPartitions
            .SelectMany(static topic => topic.Partitions) ?? [],
    ];

    private void FindConflicts()
    {
        var shared = _owners
            .SelectMany(static owner => owner.Value.Select(partition => (Partition: partition, owner.Key)))
            .GroupBy(static one => one.Partition, static one => one.Key)
            .Where(static owners => owners.Count() > 1);
        _conflicts.AddRange(shared.Select(owners =>
            $"generation {GenerationCount}: partition {owners.Key} is of {string.Join(" and ", owners)}"));
    }
}
