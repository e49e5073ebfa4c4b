using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;

namespace Testbed.Node.Groups;

/// <summary>
/// Converts members and their current assignments between a classic group and a consumer group (KIP-848).
/// </summary>
internal static class MemberConversion
{
    /// <summary>
    /// Returns the consumer group records for the members of a classic group. The generation becomes the
    /// epoch. A cooperative member still owns a partition that it must revoke until it rejoins without that
    /// partition (KIP-429).
    /// </summary>
    public static IEnumerable<GroupRecord> ToConsumers(ClassicGroup group, IGroupHost host)
    {
        var given = new SortedSet<TopicIdPartition>(
            group.Members.SelectMany(member => Subscription.PartitionsOf(member.Assignment, host.Topics)));
        foreach (var member in group.Members)
        {
            var subscription = Subscription.Read(member.Protocols[0].Metadata)!;
            var assigned = Subscription.PartitionsOf(member.Assignment, host.Topics);
            var owned = Subscription.OwnedIn(subscription, host.Topics);
            owned.ExceptWith(given);
            yield return ConsumerRecords.Member(group.Id, new ConsumerMember(member.Id)
            {
                InstanceId = member.InstanceId,
                RackId = subscription.RackId,
                ClientId = member.ClientId,
                ClientHost = member.ClientHost,
                RebalanceTimeoutMs = member.RebalanceTimeoutMs,
                Topics = [.. new SortedSet<string>(subscription.Topics, System.StringComparer.Ordinal)],
                Classic = new ClassicClient(member.SessionTimeoutMs, member.Protocols),
            });
            yield return ConsumerRecords.Target(group.Id, member.Id, assigned);
            yield return ConsumerRecords.Assignment(group.Id, member.Id, new MemberAssignment
            {
                Epoch = group.Generation,
                PreviousEpoch = group.Generation,
                State = owned.Count > 0 ? MemberState.UnrevokedPartitions : MemberState.Stable,
                Assigned = assigned.ToImmutableSortedDictionary(static one => one, _ => group.Generation),
                Revoking = owned.ToImmutableSortedDictionary(static one => one, _ => group.Generation),
            });
        }
        yield return ConsumerRecords.AssignmentEpoch(group.Id, group.Generation, 0);
    }

    /// <summary>
    /// Builds a classic group in which every member keeps its assignment. The generation is the highest epoch
    /// that a member can have reached. The group has no leader, so any coordinator that loads it starts a
    /// rebalance. Members at that epoch are told to rejoin; members at an older epoch learn that they have
    /// lost their partitions.
    /// </summary>
    public static ClassicGroup ToClassic(ConsumerGroup group, IGroupHost host)
    {
        // The removal of the last KIP-848 member incremented the group epoch. The remaining members have not
        // seen that epoch, hence Epoch - 1 below.
        var reached = group.Members.Max(member => group.AssignmentOf(member.Id).Epoch);
        var classic = new ClassicGroup(group.Id)
        {
            State = ClassicState.Stable,
            Generation = int.Max(reached, group.Epoch - 1),
            ProtocolType = Subscription.ProtocolType,
            StateSinceMs = host.WallMs,
        };
        foreach (var member in group.Members)
        {
            var partitions = group.AssignmentOf(member.Id).Assigned.Keys;
            classic.Add(new ClassicMember
            {
                Id = member.Id,
                InstanceId = member.InstanceId,
                ClientId = member.ClientId,
                ClientHost = member.ClientHost,
                SessionTimeoutMs = member.Classic!.SessionTimeoutMs,
                RebalanceTimeoutMs = member.RebalanceTimeoutMs,
                Protocols = member.Classic.Protocols,
                Assignment = host.Encode(Subscription.AssignmentOf(partitions, host.Topics)),
                HasSynced = true,
            });
        }
        classic.Protocol = classic.ChooseProtocol();
        classic.Leader = null;
        return classic;
    }
}
