using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Node.Groups;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Removes expired committed offsets (KIP-211) and deleted groups from the expected state when the
/// coordinator writes their tombstones. A group oracle checks separately that the expiry was allowed.
/// </summary>
internal sealed class OffsetExpiryWatcher(ExpectedState expected) : IOracle
{
    AppendEvents IOracle.Reads => AppendEvents.None;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is not GroupRecordsWritten written)
        {
            return;
        }
        NoteAssignments(written);
        foreach (var record in written.Records.Where(static one => one.Value is null))
        {
            var id = GroupRecord.GroupOf(record.Key) ?? "";
            if (record.Key is OffsetCommitKey expired)
            {
                expected.Transformations.GetValueOrDefault(id)?.OnForgotten(expired.Partition);
            }
            if (expected.FindGroup(id) is not { } group)
            {
                continue;
            }
            if (record.Key is OffsetCommitKey key)
            {
                if (key.Topic == group.Topic)
                {
                    group.OnForgotten(key.Partition);
                    world.Trace.Mark(node, "offset-forgotten");
                }
            }
            else if (written.Groups.Find(id) is null)
            {
                group.OnGroupDeleted();
            }
        }
    }

    /// <summary>A member may receive its assignment only after the group has been deleted.</summary>
    private void NoteAssignments(in GroupRecordsWritten written)
    {
        foreach (var record in written.Records)
        {
            var group = expected.FindGroup(GroupRecord.GroupOf(record.Key) ?? "");
            if (record.Value is GroupMetadataValue classic)
            {
                classic.Members.ForEach(member => group?.OnDecided(member.MemberId, classic.Generation));
            }
            else if (record.Value is ConsumerGroupCurrentMemberAssignmentValue has)
            {
                var key = (ConsumerGroupCurrentMemberAssignmentKey)record.Key;
                group?.OnDecided(key.MemberId, has.MemberEpoch);
            }
        }
    }
}
