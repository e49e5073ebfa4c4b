using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Groups;

namespace Testbed.Node.Coordinators;

/// <summary>Reports that an offset commit passed the membership check and is about to be written.</summary>
/// <param name="Group">The group id.</param>
/// <param name="MemberId">The member id; empty if the client is not a group member.</param>
/// <param name="Generation">The generation or member epoch; negative if the client is not a member.</param>
/// <param name="Partitions">The partitions whose offsets are committed.</param>
public readonly record struct OffsetCommitAccepted(
    string Group, string MemberId, int Generation, IReadOnlyList<TopicIdPartition> Partitions) : ITraceEvent
{
    public string Name => "offset-commit-accepted";

    public void Describe(ITraceFields fields)
    {
        fields.Add("group", Group);
        fields.Add("member", MemberId);
        fields.Add("generation", Generation);
    }
}
