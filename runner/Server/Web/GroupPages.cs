using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Operations;
using Testbed.Operations.Groups;
using Testbed.Operations.Sessions;
using Testbed.Operations.Topics;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Server.Web;

/// <summary>The console's data about all groups, their deletion, and the reset of offsets.</summary>
internal sealed class GroupPages(WebCall call, ClientSession session)
{
    private const int ConcurrentMax = 256;

    private readonly GroupAdminQueries _queries = new(session, WebCall.TimeoutMs, call.Cancel);

    public async Task List() =>
        await call.Respond(new { groups = await _queries.List(), warning = await _queries.ListWarning() });

    /// <summary>The members and the lag of all groups, or of those that read one topic.</summary>
    public async Task Lags()
    {
        var only = call["topic"] is { } name ? (await TopicPages.Describe(session, name, call)).Name : null;
        var groups = new List<GroupReading>();
        foreach (var some in (await _queries.List()).Chunk(ConcurrentMax))
        {
            groups.AddRange(await Task.WhenAll(some.Select(it => Read(it, only))));
        }
        var names = groups.SelectMany(static it => it.Topics).ToHashSet();
        var topics = await new TopicAdminQueries(session, call.Cancel).List();
        var ends = await new BrokerOffsets(call, session)
            .OfLeaders(topics.Where(it => names.Contains(it.Name)), OffsetFinder.Latest);
        await call.Respond(new
        {
            warning = only is null ? null : await _queries.ListWarning(),
            unknown = groups.Count(static it => it.Problem is not null),
            problem = groups.Find(static it => it.Problem is not null)?.Problem,
            groups = groups.Where(it => only is null || it.Topics.Count > 0).Select(it => new
            {
                it.Listing.Id,
                it.Listing.State,
                it.Members,
                it.Topics,
                lag = it.Committed is [] ? it.ShareLag : BrokerOffsets.Total(it.Committed.Select(LagOf)),
            }),
        });

        long? LagOf(KeyValuePair<TopicPartition, OffsetAndMetadata> it) =>
            ends.GetValueOrDefault(it.Key) - it.Value.Offset.Value is { } lag ? Math.Max(0, lag) : null;
    }

    public async Task Delete()
    {
        var id = call.Required("group");
        var outcome = await session.Run(it => new Admin(it).DeleteGroup(id, WebCall.TimeoutMs), call.Cancel);
        await call.Respond(outcome.Error == ErrorCode.None
            ? new { deleted = id }
            : throw GroupAdminQueries.Failure(id, outcome.Error, outcome.Message));
    }

    public async Task Describe(bool isReadOnly)
    {
        var id = call.Required("group");

        // In a cluster without groups, asking for a coordinator would create __consumer_offsets.
        if (isReadOnly && await _queries.List() is [] && await _queries.ListWarning() is null)
        {
            throw GroupFamily.Consumer.NoSuchGroup(id);
        }
        var (queries, found) = await Find(id);
        var group = found ?? throw queries.Family.NoSuchGroup(id);
        var progress = await queries.Progress(group);
        var readers = group.Members.SelectMany(static it => it.Assignment.Select(one => (one, it.ClientId)))
            .ToLookup(static it => it.one, static it => it.ClientId);
        await call.Respond(new
        {
            group.State,
            group.Type,
            coordinator = group.Coordinator.Value,
            deadLetterTopic = queries.Family == GroupFamily.Share ? await DeadLetterTopicOf(id) : null,
            members = group.Members.Select(
                static it => new { it.Id, it.ClientId, it.Host, partitions = it.Assignment.Count }),
            subtopologies = group.Streams?.Topology?.Subtopologies?.Select(static it => new
            {
                id = it.SubtopologyId,
                sources = it.SourceTopics.Concat(it.RepartitionSourceTopics.Select(static one => one.Name)),
                sinks = it.RepartitionSinkTopics,
                changelogs = it.StateChangelogTopics.Select(static one => one.Name),
            }),
            tasks = group.Streams?.Members.Select(static it => new
            {
                it.ClientId,
                it.ProcessId,
                active = Names(it.Assignment.ActiveTasks),
                standby = Names(it.Assignment.StandbyTasks),
            }),
            partitions = progress.Select(it => new
            {
                it.Partition.Topic,
                it.Partition.Partition,
                committed = it.Committed?.Offset.Value,
                end = it.End?.Value,
                it.Lag,
                member = it.Member?.ClientId,
                clients = readers[it.Partition],
            }),
        });
    }

    /// <summary>Computes the offsets of a reset without changing anything.</summary>
    public async Task Preview()
    {
        var (group, to) = (call.Required("group"), call.Required("to"));
        var kind = Enum.GetValues<ResetKind>().Where(static it => it != ResetKind.File)
            .Cast<ResetKind?>()
            .FirstOrDefault(it => to.Equals($"{it}", StringComparison.OrdinalIgnoreCase))
            ?? throw WebCall.Refusal(400, "to: give earliest, latest, offset, shift or time");
        var value = kind is ResetKind.Offset or ResetKind.Shift or ResetKind.Time
            ? call.Number("value", min: -long.MaxValue) ?? throw WebCall.Refusal(400, "give a value")
            : 0;
        var (queries, _) = await Find(group);
        var plan = await new OffsetsReset(queries, new ResetTarget(kind, value), null, TextWriter.Null)
            .Plan(group, call["topic"] is { } topic ? [new TopicScope(topic, null)] : []);
        var committed = await queries.Committed(group);
        await call.Respond(plan.Select(it => new PlannedOffset(it.Key.Topic, it.Key.Partition, it.Value.Value)
        {
            Committed = committed.TryGetValue(it.Key, out var now) && now.Offset >= Offset.Zero
                ? now.Offset.Value
                : null,
        }));
    }

    /// <summary>Commits exactly the offsets of a preview, which are the body.</summary>
    public async Task Reset()
    {
        var group = call.Required("group");
        var offsets = new SortedDictionary<TopicPartition, Offset>();
        var plan = await ReadPlan();
        foreach (var it in plan)
        {
            offsets[new TopicPartition(it.Topic, it.Partition)] = new Offset(it.Offset);
        }
        var (queries, found) = await Find(group);
        if (found is { Members.Count: > 0 })
        {
            throw new CommandException($"group '{group}' has active members; stop its consumers first");
        }
        var committed = plan.Any(static it => it.Committed is not null) ? await queries.Committed(group) : [];
        if (plan.Any(
            it => it.Committed is { } shown && committed.TryGetValue(new(it.Topic, it.Partition), out var now)
            && now.Offset.Value != shown && now.Offset.Value != it.Offset))
        {
            throw new CommandException("the group has committed other offsets since the preview; preview "
                + "again");
        }
        await queries.Alter(group, offsets);
        await call.Respond(new { changed = offsets.Count });
    }

    private static IEnumerable<string> Names(List<StreamsGroupDescribeResponseTaskIds> tasks) =>
        tasks.SelectMany(static it => it.Partitions.Order(), static (it, at) => $"{it.SubtopologyId}_{at}");

    /// <summary>Returns null or an empty name if the group has none, or its configs are denied.</summary>
    private async Task<string?> DeadLetterTopicOf(string id)
    {
        var configs = await session.Run(
            it => new Admin(it).DescribeConfigs(ConfigResourceKind.Group, [id], WebCall.TimeoutMs),
            call.Cancel);
        return configs.Value?.SelectMany(static it => it.Entries)
            .FirstOrDefault(static it => it.Name == DeadLetterRules.TopicConfig)?.Value?.Trim();
    }

    private GroupAdminQueries QueriesOf(GroupFamily family) =>
        new(session, WebCall.TimeoutMs, call.Cancel) { Family = family };

    /// <summary>Describes a group of any family. A missing group counts as a consumer group.</summary>
    private async Task<(GroupAdminQueries, GroupDescription?)> Find(string id)
    {
        foreach (var family in new[] { GroupFamily.Consumer, GroupFamily.Share, GroupFamily.Streams })
        {
            try
            {
                if (await QueriesOf(family).Find(id) is { } group)
                {
                    return (QueriesOf(family), group);
                }
            }
            catch (CommandException error) when (error.Error == ErrorCode.UnsupportedVersion)
            {
                // The cluster has this family's feature turned off.
            }
        }

        return (_queries, null);
    }

    private async Task<GroupReading> Read(GroupListing group, string? topic)
    {
        try
        {
            var queries = QueriesOf(GroupFamily.Of(group));
            var members = group.State == "Empty" ? [] : (await queries.Find(group.Id))?.Members ?? [];
            var isShare = queries.Family == GroupFamily.Share;
            var starts = (isShare ? await queries.StartOffsets(group.Id) : [])
                .Where(it => IsWanted(it.Partition)).ToList();
            var committed = (isShare ? [] : await queries.Committed(group.Id))
                .Where(it => IsWanted(it.Key)).ToList();
            var topics = members.SelectMany(static it => it.Assignment).Where(IsWanted)
                .Concat(committed.Select(static it => it.Key))
                .Concat(starts.Select(static it => it.Partition))
                .Select(static it => it.Topic);
            var lags = starts.Where(static it => it.Error != ErrorCode.None || it.Offset >= Offset.Zero);
            return new(group, members.Count, [.. topics.Distinct().Order(StringComparer.Ordinal)], committed)
            {
                ShareLag = lags.Any() ? BrokerOffsets.Total(lags.Select(static it => it.Lag)) : null,
            };
        }
        catch (CommandException error)
        {
            return new(group, null, [], [], error.Message);
        }

        bool IsWanted(TopicPartition partition) => topic is null || partition.Topic == topic;
    }

    private async Task<PlannedOffset[]> ReadPlan()
    {
        try
        {
            var body = await call.Body(WebLimits.DocumentBytes, "reset one topic at a time");
            var plan = JsonSerializer.Deserialize<PlannedOffset[]>(body, JsonSerializerOptions.Web);
            return plan?.All(static it => it is { Topic.Length: > 0 and < 250, Offset: >= 0 }) == true
                ? plan
                : throw new JsonException();
        }
        catch (JsonException)
        {
            throw WebCall.Refusal(400, "the body must be the result of a preview");
        }
    }

    private sealed record GroupReading(
        GroupListing Listing,
        int? Members,
        List<string> Topics,
        List<KeyValuePair<TopicPartition, OffsetAndMetadata>> Committed,
        string? Problem = null,
        long? ShareLag = null);

    private sealed record PlannedOffset(string Topic, int Partition, long Offset = -1)
    {
        public long? Committed { get; init; }
    }
}
