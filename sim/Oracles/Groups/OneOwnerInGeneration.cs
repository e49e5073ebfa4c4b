using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that each generation of a classic group has one assignment, in which no partition has two owners. A
/// static member's id may change within a generation.
/// </summary>
internal sealed class OneOwnerInGeneration : IGroupPromise
{
    public const string PromiseId = "G1";

    public string Id => PromiseId;

    public string? Judge(in GroupChange change)
    {
        if (change.After.Classic is not { } group)
        {
            return null;
        }
        if (!change.IsModelled
            && change.Before?.Classic is { } before
            && before.Generation == group.Generation
            && !AssignmentsOf(before).SequenceEqual(AssignmentsOf(group)))
        {
            return $"generation {group.Generation} is assigned a second time";
        }
        var owners = new SortedDictionary<TopicPartition, string>();
        foreach (var member in group.ProtocolType == Subscription.ProtocolType ? group.Members : [])
        {
            foreach (var partition in PartitionsOf(member.Assignment))
            {
                if (!owners.TryAdd(partition, member.MemberId))
                {
                    return $"in generation {group.Generation} {partition} is both {owners[partition]}'s and "
                        + $"{member.MemberId}'s";
                }
            }
        }
        return null;
    }

    private static IEnumerable<string> AssignmentsOf(GroupMetadataValue group) => group.Members
        .Select(static member => Convert.ToHexString(member.Assignment.Span))
        .Order(StringComparer.Ordinal);

    /// <summary>Returns an empty list if the assignment is not in the consumer protocol's format.</summary>
    public static List<TopicPartition> PartitionsOf(ReadOnlyMemory<byte> assignment)
    {
        try
        {
            var reader = new WireReader(assignment);
            var version = Math.Min(reader.ReadInt16(), ConsumerProtocolAssignment.HighestVersion);
            return version < 0 ? [] :
            [
                .. ConsumerProtocolAssignment.Read(ref reader, version).AssignedPartitions.SelectMany(
                    static topic => topic.Partitions.Select(index => new TopicPartition(topic.Topic, index))),
            ];
        }
        catch (MalformedMessageException)
        {
            return [];
        }
    }
}
