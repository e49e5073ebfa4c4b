using System.Linq;
using Testbed.Node.Groups;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a streams group in memory equals the newest records of its keys, after each write and after
/// each load of the possibly compacted log.
/// </summary>
internal sealed class StreamsAreLogged : IGroupPromise
{
    private readonly RecordCopies _copies = new();

    public string Id => MembersAreLogged.PromiseId;

    public string? Judge(in GroupChange change)
    {
        StreamsGroup? logged = null;
        var records = change.After.Records.Values;
        foreach (var record in records.Where(it => StreamsRecords.GroupOf(it.Key) is not null))
        {
            (logged ??= new StreamsGroup(record.Group)).Apply(record.Key, record.Value);
        }
        if (logged is not null && (change.After.Classic, change.After.Epoch) is not (null, null))
        {
            return "the log has records of two group types, which Kafka cannot load";
        }
        var orphan = logged is null ? null : records
            .Select(static it => (it.Key as StreamsGroupCurrentMemberAssignmentKey)?.MemberId
                ?? (it.Key as StreamsGroupTargetAssignmentMemberKey)?.MemberId)
            .FirstOrDefault(id => id is not null && logged.Find(id) is null);
        var (inLog, inMemory) = (TextOf(logged), TextOf(change.Live.Streams));
        return orphan is not null ? $"the log has an assignment of {orphan}, which is no member"
            : inLog != inMemory ? $"the log has {inLog}, but the coordinator has {inMemory}"
            : null;
    }

    private string TextOf(StreamsGroup? group) => StreamsSnapshot.Of(group) is { } it
        ? $"{it.Text}; topology {_copies.Of(new(new StreamsGroupTopologyKey(), it.Topology)).Bytes}"
        : "no streams group";
}
