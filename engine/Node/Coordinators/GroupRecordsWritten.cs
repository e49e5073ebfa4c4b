using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire.Messages;

namespace Testbed.Node.Coordinators;

/// <summary>
/// Reports that the coordinator queued records, for example for an offset commit, an assignment or a group
/// deletion. The records are appended shortly afterwards, in the order of these events.
/// </summary>
/// <param name="Partition">The __consumer_offsets partition.</param>
/// <param name="Records">The records, which are appended atomically.</param>
/// <param name="Groups">
/// The live groups, with the change applied. Listeners must not keep the reference.
/// </param>
public readonly record struct GroupRecordsWritten(
    TopicPartition Partition, IReadOnlyList<GroupRecord> Records, GroupTable Groups) : ITraceEvent
{
    public string Name => "group-records-written";

    public void Describe(ITraceFields fields)
    {
        fields.Add("topic", Partition.Topic);
        fields.Add("partition", Partition.Partition);
        fields.Add("records", string.Join("; ", Records.Select(Describe)));
    }

    private static string Describe(GroupRecord record) => (record.Key, record.Value) switch
    {
        (OffsetCommitKey key, OffsetCommitValue value) =>
            $"{key.Group} is at {value.Offset} in {key.Topic}-{key.Partition}",
        (OffsetCommitKey key, _) => $"{key.Group} is nowhere in {key.Topic}-{key.Partition}",
        (GroupMetadataKey key, GroupMetadataValue value) =>
            $"{key.Group} is in generation {value.Generation}, of {value.Members.Count}",
        (GroupMetadataKey key, _) => $"{key.Group} has no members",
        (var key, null) => $"nothing of type {key.RecordType}",
        var (key, _) => $"something of type {key.RecordType}",
    };
}
