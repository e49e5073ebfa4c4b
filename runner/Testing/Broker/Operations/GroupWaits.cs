using System;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Testing;

/// <summary>Waits for a group. A wait that times out says what the group still lacks.</summary>
internal sealed class GroupWaits(BrokerSet brokers, TestAdmin admin, ProxyOptions proxies)
{
    /// <summary>A step is repeated after this time, perhaps at a new coordinator.</summary>
    private const long StepMs = 5_000;

    /// <summary>
    /// A member that shows no lookup of its position for so long has paused, or has sought.
    /// </summary>
    private const long LookupMsMax = 5_000;

    private const int NamedGroupsMax = 10;

    public Task ForAssignment(string group, int memberCount, TimeSpan timeout) => admin.Do(cluster =>
    {
        var lookupEnd = Instant.Never;
        return Until(cluster, group, timeout, async found =>
        {
            var lack = LackOfAssignment(found, memberCount) ?? LackOfConnection(found);
            if ((lack ??= await LackOfTopic(cluster, found)) is not null)
            {
                lookupEnd = Instant.Never;
                return lack;
            }
            var now = cluster.Shard.Now;
            lookupEnd = lookupEnd == Instant.Never ? now.PlusMs(LookupMsMax) : lookupEnd;
            return LackOfPosition(found, isLenient: now >= lookupEnd);
        });
    });

    public Task ForCatchUp(string group, TimeSpan timeout) =>
        admin.Do(cluster => Until(cluster, group, timeout, it => LackOfProgress(cluster, it)));

    private static string? LackOfAssignment(GroupSnapshot found, int memberCount) =>
        found.Group.Members.Count < memberCount
            ? $"has only {found.Group.Members.Count} of {memberCount} members"
            : LackOfBalance(found)
                ?? (found.Assigned.Any() ? null : "has no partitions. Do the topics that it reads exist?");

    private static string? LackOfBalance(GroupSnapshot found) =>
        found.IsSettled ? null : $"is still in the state {found.Group.State}";

    private async EngineTask<string?> LackOfProgress(ClusterClient cluster, GroupSnapshot found)
    {
        if (!found.Assigned.Any() && found.Offsets.Count == 0)
        {
            return "has no partitions and no committed offsets";
        }
        var lag = await found.DescribeLag(cluster, StepMs);
        if (lag.Count == 0)
        {
            return LackOfBalance(found) ?? await LackOfTopic(cluster, found);
        }
        var members = found.Group.Members.Count == 0 ? "has no members, and " : "";
        var hint = found.Assigned.All(found.Offsets.ContainsKey)
            ? ""
            : ". With auto.offset.reset=latest, a member skips the records that are older than its start";
        return $"{members}has not caught up: {string.Join("; ", lag)}{hint}";
    }

    private string? LackOfConnection(GroupSnapshot found) =>
        found.Group.Members.FirstOrDefault(it => !proxies.Members!.IsConnected(it)) is { } member
            ? $"still has the client {member.ClientId}, which is not connected. A member that has not left "
                + "keeps its partitions until its session.timeout.ms ends"
            : null;

    /// <summary>A subscribed topic that does not exist holds nothing up, because it has no records.</summary>
    private async EngineTask<string?> LackOfTopic(ClusterClient cluster, GroupSnapshot found)
    {
        var unassigned = found.Group.Members.SelectMany(proxies.Members!.TopicsOf)
            .Except(found.Assigned.Select(static it => it.Topic))
            .ToList();
        var topics =
            unassigned is [] ? [] : (await new Admin(cluster).DescribeTopics(unassigned, StepMs)).Value;
        return topics?.FirstOrDefault(static it => it.Error == ErrorCode.None) is { } late
            ? $"has no partitions of {late.Name} yet. Clients notice a new topic only after minutes, so "
                + "create it before they subscribe"
            : null;
    }

    private async EngineTask Until(
        ClusterClient cluster,
        string group,
        TimeSpan timeout,
        Func<GroupSnapshot, EngineTask<string?>> lackOf)
    {
        var limit = new WaitLimit(cluster.Shard, timeout);
        while (true)
        {
            var (found, lack) = await Find(cluster, group);
            lack ??= await lackOf(found!);
            if (lack is null)
            {
                return;
            }
            if (limit.IsOver)
            {
                throw limit.Failure($"the group {group} {lack}");
            }
            await cluster.Shard.Delay(TestAdmin.PollMs);
        }
    }

    private async EngineTask<(GroupSnapshot? Snapshot, string? Problem)> Find(
        ClusterClient cluster, string group)
    {
        var (groups, silent) = await ServedGroups.List(cluster, brokers, StepMs);
        if (groups.Find(it => it.Id == group) is not { } listing)
        {
            var lack = silent is [] ? "does not exist" : "is not known to any broker that serves";
            var others = string.Join(", ", groups.Take(NamedGroupsMax).Select(static it => it.Id));
            return (null, others is "" ? lack : $"{lack}; other groups are {others}");
        }
        var taken = await GroupSnapshot.Take(cluster, listing, StepMs);
        return taken.IsOk ? (taken.Value, null) : (null, $"cannot be described ({taken.Error.KafkaName()})");
    }

    private string? LackOfPosition(GroupSnapshot found, bool isLenient) => (
        from member in found.Group.Members
        from partition in member.Assignment
        where !found.Offsets.ContainsKey(partition) && !proxies.Positions!.IsKnown(found.Group.Id, partition)
        where !(isLenient && proxies.Positions!.IsTaken(found.Group.Id, partition, member.ClientId))
        select $"has given {partition} to the client {member.ClientId}, which has not begun to read it. "
            + "Does it poll?").FirstOrDefault();
}
