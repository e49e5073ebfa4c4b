using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire;

namespace Testbed.Tests.Engine.Node.Groups;

/// <summary>Replays a coordinator's log and formats groups as text for comparison.</summary>
internal static class GroupLog
{
    /// <summary>Groups that another node makes of the records, or of what compaction leaves.</summary>
    public static GroupTable Replay(GroupBench bench, bool isCompacted)
    {
        var loaded = new GroupBench(bench.Terms) { Topics = bench.Topics };
        foreach (var record in isCompacted ? Compacted(bench.Records) : bench.Records)
        {
            loaded.Groups.Replay.Add(record.Key, record.Value);
        }
        return loaded.Groups;
    }

    public static string Describe(GroupTable groups)
    {
        var text = new StringBuilder();
        foreach (var group in groups.All)
        {
            if (group is { Offsets.Count: 0, Members: ClassicMembers { IsEmpty: true, Group.Generation: 0 } })
            {
                continue;    // a member id was handed out, but nothing was written
            }
            text.Append($"{group.Id} ");
            if (group.Members is ConsumerMembers consumers)
            {
                Describe(consumers.Group, text);
            }
            else
            {
                Describe(((ClassicMembers)group.Members).Group, text);
            }
            foreach (var (partition, offset) in group.Offsets.All)
            {
                text.Append($"  {partition} {offset}\n");
            }
        }
        return text.ToString();
    }

    /// <summary>Only the newest record of each key is left, in its place.</summary>
    private static IEnumerable<GroupRecord> Compacted(List<GroupRecord> records)
    {
        var newest = new SortedDictionary<string, int>(StringComparer.Ordinal);
        for (var i = 0; i < records.Count; i++)
        {
            newest[KeyOf(records[i])] = i;
        }
        return newest.Values.Order().Select(index => records[index]);
    }

    private static string KeyOf(GroupRecord record)
    {
        var writer = new WireWriter(new BufferPool(0, poison: false));
        CoordinatorRecordFrame.WriteKey(writer, record.Key);
        var key = Convert.ToHexString(writer.Written.Span);
        writer.Reset();
        return key;
    }

    private static void Describe(ClassicGroup group, StringBuilder text)
    {
        text.Append($"{group.State} {group.Generation} {group.Protocol} {group.Leader}\n");
        foreach (var member in group.Members)
        {
            text.Append($"  {member.Id} {Convert.ToHexString(member.Assignment.Span)}\n");
        }
    }

    private static void Describe(ConsumerGroup group, StringBuilder text)
    {
        text.Append($"{group.State} {group.Epoch} {group.TopicsHash} ");
        text.Append($"{group.AssignmentEpoch} {group.AssignedMs}\n");
        foreach (var member in group.Members)
        {
            var now = group.AssignmentOf(member.Id);
            text.Append($"  {member.Id} {member.InstanceId} {member.Pattern} {member.Assignor} ");
            text.Append($"{member.RebalanceTimeoutMs} {member.Classic?.SessionTimeoutMs}\n");
            text.AppendJoin(',', member.Topics);
            text.Append($" {now.State} {now.Epoch} {now.PreviousEpoch} ").AppendJoin(',', now.Assigned);
            text.Append(" - ").AppendJoin(',', now.Revoking);
            text.Append(" = ").AppendJoin(',', group.TargetOf(member.Id)).Append('\n');
        }
        foreach (var (pattern, topics) in group.Matches)
        {
            text.Append($"  {pattern}: {string.Join(',', topics)}\n");
        }
    }
}
