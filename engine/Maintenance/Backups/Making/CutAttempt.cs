using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Restores;
using Testbed.Node.Backups;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Maintenance.Backups;

/// <summary>Tries once to take a cut. A partition whose leader changes meanwhile gets no ends.</summary>
internal sealed class CutAttempt(ClusterQueries queries, TopicChoice choice)
{
    private const long TimeoutMs = ClusterQueries.TimeoutMs;
    private const long SurePauseMs = BackupCuts.PauseMs * 9 / 10;
    private const long ProlongEveryMs = BackupCuts.PauseMs / 5;

    private readonly Uuid _id = queries.Shard.Random("backup").NextUuid();
    private readonly WaitList _ending = new(queries.Shard);
    private List<NodeId> _brokers = [];
    private Instant _pausedUntil = queries.Shard.Now.PlusMs(SurePauseMs);
    private EngineTask _prolonging;
    private bool _isEnded;

    /// <summary>True if compaction has paused on all brokers since the cut.</summary>
    public bool HasPaused => queries.Shard.Now <= _pausedUntil;

    /// <exception cref="MaintenanceException">
    /// With the cause Unknown, another attempt may succeed.
    /// </exception>
    public async EngineTask<ClusterCut> Take()
    {
        var cluster = queries.Require(await queries.Admin.DescribeCluster(TimeoutMs));
        _brokers = [.. cluster.Brokers.Select(static it => it.Id)];

        // The first step opens the connections, so that no broker holds while another one is silent.
        await AskAll(CutStep.End);
        await AskAll(CutStep.Hold);
        var answers = await AskAll(CutStep.Read);

        // Only newer metadata than the cut shows that no other broker has led a partition.
        var (metadata, image) = await NewestMetadata();
        var told = _brokers.Zip(answers)
            .SelectMany(static it => it.Second.Ends, static (it, ends) => (Broker: it.First, Ends: ends))
            .ToLookup(static it => (it.Ends.TopicId, it.Ends.PartitionIndex, it.Ends.LeaderEpoch));
        var topics = image.Topics.Where(it => choice.Has(it.Name)).ToList();
        var partitions =
            from topic in topics
            let configs = image.Configs(ConfigResource.OfTopic(topic.Name))
            let isBeingRestored = RestoreTarget.IsUnfinished(key => configs.Find(key))
            from partition in topic.Partitions
            let name = new TopicPartition(topic.Name, partition.Index)
            select told[(topic.Id, partition.Index, partition.LeaderEpoch.Value)].ToList() is [var it]
                ? new CutPartition(topic.Id, name, it.Broker, it.Ends) { IsBeingRestored = isBeingRestored }
                : new CutPartition(topic.Id, name, NodeId.None, null) { IsBeingRestored = isBeingRestored };
        var directories = image.Brokers.SelectMany(static it => it.Directories);
        return new(
            metadata,
            [.. partitions],
            [.. directories.Where(static it => !DirectoryIds.IsReserved(it))],
            [.. image.Brokers.Where(it => _brokers.Contains(it.Id)).Select(static it => it.IncarnationId)],
            await SettingsOf(topics.Select(static it => it.Name)),
            [.. choice.Excluded.Where(it => image.Topic(it) is null)]);
    }

    /// <summary>Keeps compaction paused in the background, until the condition ends.</summary>
    public void ProlongPauseWhile(Func<bool> isNeeded) => _prolonging = Prolong(isNeeded);

    /// <summary>Lets the brokers go on. One that does not answer does so by itself.</summary>
    public async EngineTask End()
    {
        _isEnded = true;
        _ending.WakeAll();
        await _prolonging;
        await ClusterQueries.AskEach(_brokers, id => Ask(id, CutStep.End));
    }

    private static MaintenanceException Failure(string words) => new(StopCause.Unknown, words);

    /// <summary>A broker pauses anew whenever it tells its ends, which are then not used.</summary>
    private async EngineTask Prolong(Func<bool> isNeeded)
    {
        while (!_isEnded && !await _ending.Wait(queries.Shard.Now.PlusMs(ProlongEveryMs)) && isNeeded())
        {
            var askedAt = queries.Shard.Now;
            var answers = await ClusterQueries.AskEach(_brokers, async id =>
            {
                await Ask(id, CutStep.Hold);
                return await Ask(id, CutStep.Read);
            });
            if (HasPaused && answers.TrueForAll(static it => it.Value is { IsDone: true }))
            {
                _pausedUntil = askedAt.PlusMs(SurePauseMs);
            }
        }
    }

    private async EngineTask<List<InheritedSetting>> SettingsOf(IEnumerable<string> topics) =>
    [
        .. from topic in await queries.Configs(topics)
           from it in topic.Entries
           where it is
           {
               Source: DescribedConfigSource.StaticBroker or DescribedConfigSource.DynamicBroker,
               Value: not null,
           }
           select new InheritedSetting(topic.Name, it.Name, it.Value!),
    ];

    private async EngineTask<(byte[] Bytes, MetadataImage Image)> NewestMetadata()
    {
        var quorum = queries.Require(await queries.Admin.DescribeQuorum(TimeoutMs));
        foreach (var broker in _brokers)
        {
            var answer = Require(broker, await Ask(broker, CutStep.Metadata));
            if (answer.MetadataEnd >= quorum.HighWatermark.Value)
            {
                var bytes = answer.Metadata.ToArray();
                return (bytes, RestoredCluster.ImageOf(bytes));
            }
        }
        throw Failure("no broker has the newest metadata");
    }

    private async EngineTask<List<DescribeLogDirsResponseCut>> AskAll(CutStep step) =>
        [.. _brokers.Zip(await ClusterQueries.AskEach(_brokers, id => Ask(id, step)), Require)];

    private EngineTask<AdminResult<DescribeLogDirsResponseCut>> Ask(NodeId broker, CutStep step) =>
        queries.Admin.LogDirectories.Cut(broker, new() { Id = _id, Step = (sbyte)step }, TimeoutMs);

    private DescribeLogDirsResponseCut Require(
        NodeId broker, AdminResult<DescribeLogDirsResponseCut> result) =>
        result switch
        {
            { Error: ErrorCode.ClusterAuthorizationFailed } => throw new MaintenanceException(
                StopCause.Denied, "a backup reads all records and credentials, so it needs a super user"),
            { Value: null } => throw Failure($"broker {broker} does not answer: {queries.WordsOf(result)}"),
            { Value.Id.IsZero: true } => throw new MaintenanceException(
                StopCause.Refused,
                $"broker {broker} runs Kafka or an earlier release. Upgrade it, or use testbed maintain "
                    + "backup"),
            { Value.IsDone: false } => throw Failure(
                $"broker {broker} has answered too late, or another backup is taking its cut"),
            _ => result.Value,
        };
}
