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
            var group = client.Slips() ? client.OneOf("", client.PlainGroup, client.PlainGroup) : plan.Group;
            var link = group == plan.Group ? _link : new CoordinatorLink(client.Cluster, group);
            await (_random.Below(client.IsBreak ? 28 : 20) switch
            {
                < 5 => RunErrand(),
                < 10 => _probes.Step(),
                < 12 => Describe(link),
                < 15 => DescribeOffsets(link),
                15 => Reconfigure(),
                16 => Mistake(),
                17 or 20 or 21 => DeleteOffsets(link),
                18 or 22 => Delete(_link),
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
        var group = new DescribeShareGroupOffsetsRequestGroup
        {
            GroupId = link.GroupId,
            Topics =
                _random.Chance(1, 2) ? null : [new() { TopicName = client.AnyTopic(), Partitions = [0, 1] }],
        };
        await client.Ask<DescribeShareGroupOffsetsResponse>(
            link,
            new DescribeShareGroupOffsetsRequest { Groups = [group] },
            static it => it.Groups[0].ErrorCode);
    }

    private async EngineTask Reset(CoordinatorLink link)
    {
        var (topic, index) = (client.AnyTopic(), client.Slips() ? -1 : _random.Below(3) / 2);
        var end = client.Context.Expected.ReadableEnd(new(topic, 0))?.Value ?? 0;
        var start = client.Slips() ? client.OneOf(-2, -1, 0, end + 5) : long.Max(0, end - _random.Below(40));
        var partition =
            new AlterShareGroupOffsetsRequestPartition { PartitionIndex = index, StartOffset = start };
        var request = new AlterShareGroupOffsetsRequest
        {
            GroupId = link.GroupId,
            Topics = [new() { TopicName = topic, Partitions = [partition] }],
        };
        if (await client.Ask<AlterShareGroupOffsetsResponse>(link, request, static it => it.ErrorCode)
            is { Responses: [{ Partitions: [{ ErrorCode: ErrorCode.None }] }] })
        {
            client.Context.Shard.Trace.Mark("client.share-offsets-reset");
        }
    }

    private async EngineTask DeleteOffsets(CoordinatorLink link)
    {
        var request = new DeleteShareGroupOffsetsRequest
        {
            GroupId = link.GroupId,
            Topics = [new() { TopicName = client.AnyTopic() }],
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
