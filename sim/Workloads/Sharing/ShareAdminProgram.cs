using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Plans;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>Calls the admin APIs of a share group at any time, and changes the topic `errands`.</summary>
internal sealed class ShareAdminProgram(ShareClient client, ShareAdminPlan plan)
{
    private const int TimeoutMs = ShareClient.TimeoutMs;
    private const int ErrandPartitionsMax = 4;

    private readonly Prng _random = client.Random;
    private readonly Admin _admin = new(client.Cluster);
    private readonly CoordinatorLink _link = new(client.Cluster, plan.Group);
    private readonly CoordinatorLink _idleLink = new(client.Cluster, plan.IdleGroup);
    private readonly ShareStateProbes _probes = new(client);
    private readonly Producer _producer = new(
        client.Cluster,
        new() { IsIdempotent = false, RequestTimeoutMs = TimeoutMs / 2, DeliveryTimeoutMs = TimeoutMs });

    public async EngineTask Run()
    {
        while (client.IsWorkTime && !await Configure(plan.Configs!))
        {
            await client.Pause();
        }

        while (client.IsWorkTime)
        {
            var usual = client.IsBreak || _random.Chance(3, 5) ? _link : _idleLink;
            var link = client.Slips()
                ? new CoordinatorLink(client.Cluster, client.OneOf("", client.PlainGroup, client.PlainGroup))
                : usual;
            await (_random.Below(client.IsBreak || link == _idleLink ? 28 : 20) switch
            {
                < 5 => RunErrand(),
                < 10 => _probes.Step(),
                10 => List(),
                < 12 => Describe(link),
                < 15 => DescribeOffsets(link),
                15 => Reconfigure(),
                16 => Mistake(),
                17 or 20 or 21 => DeleteOffsets(link),
                18 or 22 => Delete(usual),
                23 => Visit(),
                _ => Reset(link),
            });
            await client.Pause();
        }

        _producer.Close();
    }

    private async EngineTask<bool> Configure(IEnumerable<KeyValuePair<string, string?>> configs)
    {
        List<AlterConfigOp> changes = [.. configs.Select(static it => new AlterConfigOp(it.Key, it.Value))];
        var result = await _admin.AlterConfigs(ConfigResourceKind.Group, plan.Group, changes, TimeoutMs);
        return result.Value?.Error == ErrorCode.None;
    }

    private async EngineTask Reconfigure()
    {
        var (name, value) = client.OneOf([.. ShareDraw.Configs(_random)]);
        await Configure([new(name, client.Slips() ? client.OneOf(null, "-7", "999999999") : value)]);
    }

    private async EngineTask RunErrand()
    {
        if (client.Image.Topic(SharePlan.Errands) is not { Partitions.Count: var count } topic)
        {
            await _admin.CreateTopics([new NewTopic(SharePlan.Errands, 1 + _random.Below(2), 1)], TimeoutMs);
        }
        else if (_random.Chance(1, 10))
        {
            await _admin.DeleteTopic(topic.Id, TimeoutMs);
        }
        else if (count < ErrandPartitionsMax && _random.Chance(1, 6))
        {
            await _admin.CreatePartitions(topic.Name, count + 1, TimeoutMs);
        }
        else
        {
            _ = _producer.Send(
                new(topic.Name, new byte[1], new byte[1]) { Partition = _random.Below(count) });
        }
    }

    private async EngineTask Describe(CoordinatorLink link)
    {
        var request = new ShareGroupDescribeRequest
        {
            GroupIds = [link.GroupId],
            IncludeAuthorizedOperations = _random.Chance(1, 2),
        };
        await client.Ask<ShareGroupDescribeResponse>(link, request, static it => it.Groups[0].ErrorCode);
    }

    private async EngineTask DescribeOffsets(CoordinatorLink link)
    {
        string[] ids = client.Slips() ? [link.GroupId, client.PlainGroup] : [link.GroupId];
        var groups = ids.Select(id => new DescribeShareGroupOffsetsRequestGroup
        {
            GroupId = id,
            Topics = _random.Chance(1, 2) ? null : Some<DescribeShareGroupOffsetsRequestTopic>(
                () => new() { TopicName = client.AnyTopic(), Partitions = [0, .. Some(AnyIndex)] }),
        });
        await client.Ask<DescribeShareGroupOffsetsResponse>(
            link,
            new DescribeShareGroupOffsetsRequest { Groups = [.. groups] },
            static it => it.Groups[0].ErrorCode);
    }

    private async EngineTask Reset(CoordinatorLink link)
    {
        var request = new AlterShareGroupOffsetsRequest
        {
            GroupId = link.GroupId,
            Topics = Some(client.AnyTopic).ConvertAll(topic => new AlterShareGroupOffsetsRequestTopic
            {
                TopicName = topic,
                Partitions = Some<AlterShareGroupOffsetsRequestPartition>(
                    () => new() { PartitionIndex = AnyIndex(), StartOffset = AnyStart(topic) }),
            }),
        };
        if (await client.Ask<AlterShareGroupOffsetsResponse>(link, request, static it => it.ErrorCode)
            is { Responses: [{ Partitions: [{ ErrorCode: ErrorCode.None }, ..] }, ..] })
        {
            client.Context.Shard.Trace.Mark("client.share-offsets-reset");
        }
    }

    private List<T> Some<T>(Func<T> draw) => _random.Chance(2, 3) ? [draw()] : [draw(), draw()];

    private int AnyIndex() => client.Slips() ? client.OneOf(-1, 9) : _random.Below(3) / 2;

    private long AnyStart(string topic)
    {
        var end = client.Context.Expected.ReadableEnd(new(topic, 0))?.Value ?? 0;
        return client.Slips() ? client.OneOf(-2, -1, 0, end + 5) : long.Max(0, end - _random.Below(40));
    }

    /// <summary>
    /// Joins the idle group and leaves it, while the group still initializes its partitions.
    /// </summary>
    private async EngineTask Visit()
    {
        foreach (var epoch in new[] { 0, -1 })
        {
            var request = new ShareGroupHeartbeatRequest
            {
                GroupId = plan.IdleGroup,
                MemberId = "visitor",
                MemberEpoch = epoch,
                SubscribedTopicNames = [plan.Topic, SharePlan.Errands],
            };
            await client.Ask<ShareGroupHeartbeatResponse>(_idleLink, request, static it => it.ErrorCode);
        }
    }

    private async EngineTask List() =>
        await client.Ask<ListGroupsResponse>(_link, GroupFilters.Draw(_random, 5), static it => it.ErrorCode);

    private async EngineTask DeleteOffsets(CoordinatorLink link)
    {
        var request = new DeleteShareGroupOffsetsRequest
        {
            GroupId = link.GroupId,
            Topics = Some<DeleteShareGroupOffsetsRequestTopic>(() => new() { TopicName = client.AnyTopic() }),
        };
        await client.Ask<DeleteShareGroupOffsetsResponse>(link, request, static it => it.ErrorCode);
    }

    private async EngineTask Delete(CoordinatorLink link)
    {
        var request = new DeleteGroupsRequest { GroupsNames = [link.GroupId] };
        if (await client.Ask<DeleteGroupsResponse>(link, request, static it => it.Results[0].ErrorCode)
            is { Results: [{ ErrorCode: ErrorCode.None }] })
        {
            client.Context.Shard.Trace.Mark("client.share-group-deleted");
        }
    }

    /// <summary>Uses one group id for both kinds of group. The first request decides its kind.</summary>
    private async EngineTask Mistake()
    {
        var (group, partition) = (client.PlainGroup, new TopicPartition(plan.Topic, 0));
        var join =
            new ShareGroupHeartbeatRequest { GroupId = group, MemberId = "m", SubscribedTopicNames = ["t"] };
        _ = _random.Below(6) switch
        {
            0 => (await _admin.ListGroups(TimeoutMs)).Error,
            1 => (await _admin.DescribeGroup(plan.Group, TimeoutMs)).Error,
            2 => (await _admin.DeleteGroupOffsets(plan.Group, [partition], TimeoutMs)).Error,
            3 => (await new CoordinatorLink(client.Cluster, group)
                .Send<ShareGroupHeartbeatResponse>(join, new(TimeoutMs))).Error,
            _ => (await _admin.AlterGroupOffsets(group, new() { [partition] = new(default) }, TimeoutMs))
                .Error,
        };
    }
}
