using System.Linq;
using Testbed.Node.Coordinators;
using Testbed.Node.Groups;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a non-empty group accepts offset commits only from its members, and not from an older
/// generation. A static member that was replaced is no longer a member.
/// </summary>
internal static class OldGenerationsAreRefused
{
    public const string PromiseId = "G4";

    /// <summary>Explains why an accepted commit should have been rejected, or returns null.</summary>
    public static string? Judge(LoggedGroup group, in OffsetCommitAccepted accepted)
    {
        if (accepted is { IsTransactional: true, MemberId: "", Generation: < 0 })
        {
            return null;    // a producer from before KIP-447 names no member, and its epoch fences it instead
        }
        var (id, generation) = (accepted.MemberId, accepted.Generation);
        if (group.Classic is { Members.Count: > 0 } classic)
        {
            // A newer generation is legal. Members learn of it before its assignment is written to the log.
            return generation < classic.Generation
                || (generation == classic.Generation && classic.Members.All(one => one.MemberId != id))
                ? $"it is in generation {classic.Generation}, and {id} commits in generation {generation}"
                : null;
        }
        if (group.Epoch is null || !group.Consumers.Any())
        {
            return null;
        }
        var member = group.Consumers.FirstOrDefault(one => one.Id == id).Has;
        if (member is null || generation > member.MemberEpoch)
        {
            var place = member is null ? "not a member" : "still in an earlier epoch";
            return $"{id} commits in epoch {generation}, and is {place}";
        }
        foreach (var partition in accepted.Partitions)
        {
            if (generation < member.MemberEpoch && !(SinceWhen(member, partition) <= generation))
            {
                return $"{id} commits in epoch {generation} for {partition}, which it did not have then";
            }
        }
        return null;
    }

    /// <summary>
    /// Returns the epoch in which the member got the partition, or null if it does not own it.
    /// </summary>
    private static int? SinceWhen(
        ConsumerGroupCurrentMemberAssignmentValue member, TopicIdPartition partition) =>
        member.AssignedPartitions.Concat(member.PartitionsPendingRevocation)
            .Where(topic => topic.TopicId == partition.Topic)
            .Select(topic => (topic.AssignmentEpochs, At: topic.Partitions.IndexOf(partition.Partition)))
            .FirstOrDefault(static one => one.At >= 0) is ({ } epochs, var at) ? epochs[at] : null;
}
