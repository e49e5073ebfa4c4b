using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Serving;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Operations.Topics;
using Testbed.Wire;

namespace Testbed.Server.Web;

/// <summary>Lists, creates, grows and deletes topics for the console.</summary>
internal sealed class TopicPages(WebCall call, ClientSession session)
{
    private const long ThrottledTimeoutMs = 3_600_000;

    /// <summary>The parameter topicId names the topic that the page has shown.</summary>
    public static async Task<TopicDescription> Describe(ClientSession session, string topic, WebCall call)
    {
        var found = await new TopicAdminQueries(session, call.Cancel).Describe([topic]) is [var only]
            ? only
            : throw new CommandException($"topic '{topic}' does not exist");
        return topic == call["topic"] && call["topicId"] is { } shown && shown != $"{found.Id}"
            ? throw new CommandException(
                $"topic '{topic}' was created again meanwhile, so nothing was changed")
            : found;
    }

    public static bool IsInternal(TopicDescription it) =>
        it.IsInternal || it.Name == OwnClients.RegistryTopic;

    public async Task List() => await call.Respond(
        (await new TopicAdminQueries(session, call.Cancel).List()).Select(static it => new
        {
            it.Name,
            isInternal = IsInternal(it),
            partitions = it.Partitions.Count,
            replicas = it.Partitions is [var first, ..] ? first.Replicas.Count : 0,
            leaderless = it.Partitions.Count(static one => one.Leader == NodeId.None),
            underReplicated = it.Partitions.Count(static one => one.Isr.Count < one.Replicas.Count),
        }));

    public async Task Create()
    {
        var topic = new NewTopic(
            call.Required("name"),
            (int)(call.Number("partitions", 1, int.MaxValue) ?? -1),
            (short)(call.Number("replicas", 1, short.MaxValue) ?? -1))
        {
            Configs = [.. await call.Form<Dictionary<string, string>>(ifEmpty: [])],
        };
        await Change(topic.Name, (admin, timeoutMs) => admin.CreateTopics([topic], timeoutMs));
        await call.Respond(new { created = topic.Name });
    }

    public async Task AddPartitions()
    {
        var count = (int?)call.Number("count", 1, int.MaxValue) ?? throw WebCall.Refusal(400, "give a count");
        var name = (await UsersTopic()).Name;
        await Change(name, (admin, timeoutMs) => admin.CreatePartitions(name, count, timeoutMs));
        await call.Respond(new { count });
    }

    public async Task Delete()
    {
        var topic = await UsersTopic();
        await Change(topic.Name, async (admin, timeoutMs) => (await admin.DeleteTopic(topic.Id, timeoutMs))
            .With(static IReadOnlyList<TopicOutcome> (it) => [it]));
        await call.Respond(new { deleted = topic.Name });
    }

    /// <summary>
    /// Deletes the records of one partition or of all, below an offset or up to the end. The body has the
    /// ends that the page has shown, so that later records stay.
    /// </summary>
    public async Task DeleteRecords()
    {
        var (only, below) = (call.Number("partition", 0, int.MaxValue), call.Number("below"));
        var topic = await UsersTopic();
        var last = topic.Partitions.Count - 1;
        if (only > last || (below is not null && only is null && last > 0))
        {
            throw WebCall.Refusal(400, $"give a partition from 0 to {last}");
        }
        var shown = await ShownEnds();
        var ends = topic.Partitions.Where(it => only is null || it.Index == only).ToDictionary(
            it => new TopicPartition(topic.Name, it.Index),
            it => below ?? (shown is [] ? OffsetFinder.Latest : shown.ElementAtOrDefault(it.Index))
                ?? throw new CommandException($"the end of partition {it.Index} was not known; try again"));
        var results = await Task.WhenAll(ends.Select(it => session.Run(
            cluster => new Admin(cluster).DeleteRecords(it.Key, it.Value, ClientSession.ChangeTimeoutMs),
            call.Cancel)));
        if (Array.FindAll(results, static it => it.Error != ErrorCode.None) is [var first, ..] failed)
        {
            var words = first.Error switch
            {
                ErrorCode.PolicyViolation => "the topic's cleanup.policy lacks delete; produce tombstones",
                ErrorCode.OffsetOutOfRange => $"offset {below} is above the high watermark",
                _ => ClientErrors.Words(first.Error),
            };
            throw new CommandException(failed.Length == results.Length ? words
                : $"{results.Length - failed.Length} of {results.Length} partitions were emptied, but not "
                    + $"partition {first.Partition.Partition}: {words}") { Error = first.Error };
        }
        await call.Respond(new { partitions = results.Length });
    }

    public async Task Partitions()
    {
        var topic = await Describe(session, call.Required("topic"), call);
        var offsets = new BrokerOffsets(call, session);
        var ofLeaders = Task.WhenAll(
            offsets.OfLeaders([topic], OffsetFinder.Earliest),
            offsets.OfLeaders([topic], OffsetFinder.Latest));
        var logEnds = await offsets.LogEnds(topic);
        var (starts, ends) = ((await ofLeaders)[0], (await ofLeaders)[1]);
        await call.Respond(topic.Partitions.OrderBy(static it => it.Index).Select(it => new
        {
            topicId = $"{topic.Id}",
            it.Index,
            leader = it.Leader == NodeId.None ? (int?)null : it.Leader.Value,
            start = starts.GetValueOrDefault(new(topic.Name, it.Index)),
            end = ends.GetValueOrDefault(new(topic.Name, it.Index)),
            replicas = it.Replicas.Select(id => new
            {
                id,
                isInSync = it.Isr.Contains(id),
                // The brokers respond at different times, so a follower can seem to be ahead.
                lag = logEnds.GetValueOrDefault((it.Leader.Value, it.Index))
                    - logEnds.GetValueOrDefault((id, it.Index)) is { } lag ? Math.Max(0, lag) : (long?)null,
            }),
        }));
    }

    private async Task<long?[]> ShownEnds()
    {
        var body = await call.Body(WebLimits.DocumentBytes, "delete one partition at a time");
        try
        {
            return body.Count == 0 ? [] : JsonSerializer.Deserialize<long?[]>(body, JsonSerializerOptions.Web)
                ?? [];
        }
        catch (JsonException)
        {
            throw WebCall.Refusal(400, "the body must list the end of each partition");
        }
    }

    private async Task<TopicDescription> UsersTopic()
    {
        var topic = await Describe(session, call.Required("topic"), call);
        return !IsInternal(topic) ? topic : throw new CommandException(
            $"the cluster keeps its own state in {topic.Name}, so the console does not delete or grow it");
    }

    private async Task Change(
        string topic, Func<Admin, long, EngineTask<AdminResult<IReadOnlyList<TopicOutcome>>>> change)
    {
        var outcome = (await session.Query(it => change(it, ClientSession.ChangeTimeoutMs), call.Cancel))[0];
        if (outcome.Error == ErrorCode.ThrottlingQuotaExceeded)
        {
            outcome = (await session.Query(it => change(it, ThrottledTimeoutMs), call.Cancel))[0];
        }
        if (outcome.Error != ErrorCode.None)
        {
            throw ClientErrors.OfTopic(topic, outcome.Error, outcome.Message);
        }
    }
}
