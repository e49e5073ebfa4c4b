using System.Linq;
using Testbed.Node.Groups;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a group's members and assignments in memory match its log, so that the next coordinator loads
/// the same state. A classic group is exempt while it rebalances.
/// </summary>
internal sealed class MembersAreLogged : IGroupPromise
{
    public const string PromiseId = "G6";

    private readonly ConsumerGroupText _text = new();

    public string Id => PromiseId;

    public string? Judge(in GroupChange change)
    {
        if (change.Live.Consumers is { } consumers)
        {
            return _text.Of(consumers) != _text.Of(change.After)
                ? $"its log differs from the coordinator's state in epoch {consumers.Epoch}"
                : ProblemOfIndexes(consumers);
        }
        if (change.Before is null && change.After.Epoch is { } epoch)
        {
            return $"the log has a consumer group in epoch {epoch}, which the coordinator has not loaded";
        }
        if (change.Live.Members is not { } live)
        {
            return change.Before is null && change.After.Classic is { } classic
                ? $"the log has generation {classic.Generation}, which the coordinator has not loaded"
                : null;
        }
        var logged = change.After.Records.Values.FirstOrDefault(static one => one.Key is GroupMetadataKey);
        return logged?.Bytes == live.Bytes ? null
            : Words(live) == Words(logged) ? $"it is {Words(live)}, but the log has other details of them"
            : $"it is {Words(live)} in memory, but {Words(logged)} in the log";
    }

    /// <summary>A compacted log has the records in another order, which must not change an index.</summary>
    private static string? ProblemOfIndexes(ConsumerGroup group)
    {
        foreach (var member in group.Members)
        {
            var has = group.AssignmentOf(member.Id);
            if (member.InstanceId is { } instance && group.MemberOf(instance) != member.Id)
            {
                return $"the coordinator does not know that {member.Id} has the instance id {instance}";
            }
            if (!has.Assigned.Keys.Concat(has.Revoking.Keys).All(group.IsOwned))
            {
                return $"the coordinator takes a partition of {member.Id} for free";
            }
        }
        var topics = group.Members.SelectMany(static it => it.Topics).ToHashSet();
        return topics.SetEquals(group.Names.All) ? null : "the coordinator counts other subscribed topics";
    }

    private static string Words(LoggedRecord? record)
    {
        var value = record?.Value as GroupMetadataValue;
        var members = value?.Members.Select(static member => member.MemberId) ?? [];
        return $"in generation {value?.Generation} under {value?.Leader} of [{string.Join(", ", members)}]";
    }
}
