using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// A group according to __consumer_offsets. Only the last record of each key counts, so compaction does not
/// change the result.
/// </summary>
internal sealed record LoggedGroup(ImmutableSortedDictionary<string, LoggedRecord> Records)
{
    public static LoggedGroup Empty =>
        new(ImmutableSortedDictionary.Create<string, LoggedRecord>(StringComparer.Ordinal));

    /// <summary>The classic group metadata, or null if the group never had classic members.</summary>
    public GroupMetadataValue? Classic => Values<GroupMetadataValue>().FirstOrDefault();

    /// <summary>The group epoch of a KIP-848 group, or null for other group types.</summary>
    public int? Epoch => Values<ConsumerGroupMetadataValue>().FirstOrDefault()?.Epoch;

    /// <summary>The ids and current assignments of the members of a KIP-848 group.</summary>
    public IEnumerable<(string Id, ConsumerGroupCurrentMemberAssignmentValue Has)> Consumers =>
        Records.Values.Select(static record => record.Key is ConsumerGroupCurrentMemberAssignmentKey key
                ? (key.MemberId, (ConsumerGroupCurrentMemberAssignmentValue)record.Value!)
                : default)
            .Where(static one => one.Item2 is not null);

    /// <summary>The ids and subscribed topics of the members of a KIP-848 group.</summary>
    public IEnumerable<(string Id, IReadOnlyList<string> Topics)> Readers =>
        Records.Values.Select(record => record.Key is ConsumerGroupMemberMetadataKey key
                ? (key.MemberId, TopicsOf((ConsumerGroupMemberMetadataValue)record.Value!))
                : default)
            .Where(static one => one.Item2 is not null);

    public IEnumerable<(TopicPartition Partition, OffsetCommitValue Committed)> Offsets =>
        Records.Values.Select(static record => record.Key is OffsetCommitKey key
                ? (new TopicPartition(key.Topic, key.Partition), (OffsetCommitValue)record.Value!)
                : default)
            .Where(static one => one.Item2 is not null);

    public LoggedGroup With(LoggedRecord record) => new(
        record.Value is null ? Records.Remove(record.Name) : Records.SetItem(record.Name, record));

    private IReadOnlyList<string> TopicsOf(ConsumerGroupMemberMetadataValue member)
    {
        var matches = Records.Values.FirstOrDefault(record =>
            record.Key is ConsumerGroupRegularExpressionKey key
            && key.RegularExpression == member.SubscribedTopicRegex);
        var matching = (matches?.Value as ConsumerGroupRegularExpressionValue)?.Topics ?? [];
        return [.. member.SubscribedTopicNames, .. matching];
    }

    private IEnumerable<T> Values<T>() => Records.Values.Select(static record => record.Value).OfType<T>();
}

/// <summary>A copy of a __consumer_offsets record, which stays valid after its node has crashed.</summary>
/// <param name="Group">The group id.</param>
/// <param name="Name">The serialized key, in hexadecimal.</param>
/// <param name="Key">The parsed key, which determines the record type.</param>
/// <param name="Value">The parsed value, or null for a tombstone.</param>
/// <param name="Bytes">The serialized value, in hexadecimal.</param>
internal sealed record LoggedRecord(
    string Group, string Name, ICoordinatorKey Key, ICoordinatorValue? Value, string Bytes);
