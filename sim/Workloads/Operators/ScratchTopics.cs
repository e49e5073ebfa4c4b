using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Coordinators;
using Testbed.Node.Quorum;
using Testbed.Sim.Plans;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// An operator's requests about its own topics. No client reads these topics, so they may lose records in
/// unclean elections. The oracles of logs and replicas still follow them.
/// </summary>
internal sealed class ScratchTopics(AdminLine line)
{
    private const int PartitionsMax = 3;
    private const int ValueBytesMax = 400;

    /// <summary>The last two collide.</summary>
    private static ImmutableArray<string> Names { get; } = ["ops", "ops.a", "ops_a"];

    public List<TopicImage> Existing => [.. Names.Select(line.Image.Topic).OfType<TopicImage>()];

    private Prng Random => line.Random;

    private int TimeoutMs => line.Slips() ? 0 : AdminLine.TimeoutMs;

    public string AnyName() => Existing is [_, ..] all && !line.Slips() ? line.OneOf(all).Name : NewName();

    public async EngineTask Create()
    {
        await line.Send<CreateTopicsResponse>(version => new CreateTopicsRequest
        {
            Topics = Random.Chance(1, 4)
                ? [.. line.Some(NewTopic).DistinctBy(static it => it.Name.Replace('_', '.'))]
                : OnceOrTwice(NewTopic()),
            TimeoutMs = TimeoutMs,
            ValidateOnly = version > 0 && Random.Chance(1, 4),
        });
        var noted = line.Image.Configs(DefaultMinimum.Resource);
        if (Existing.Find(it => noted.ContainsKey($"{it.Id}")) is { } topic)
        {
            await RepeatConfigs(topic.Name);
        }
    }

    public async EngineTask Delete()
    {
        var guarded = ProtectedTopics.Names.Except(NodeProperties.Unprotected(line.Plan))
            .Where(it => line.Image.Topic(it) is not null).ToList();
        var name = guarded.Count > 0 && Random.Chance(1, 4) ? line.OneOf(guarded) : AnyName();
        if (guarded.Contains(name))
        {
            await line.Send<IncrementalAlterConfigsResponse>(_ => new IncrementalAlterConfigsRequest
            {
                Resources =
                [
                    new()
                    {
                        ResourceType = (sbyte)ConfigResourceType.Topic,
                        ResourceName = name,
                        Configs = [new() { Name = "retention.ms", Value = "1" }],
                    },
                ],
            });
        }
        var id = line.Image.Topic(name)?.Id ?? AdminLine.UnknownId;
        var entry = new DeleteTopicsRequestDeleteTopicState { Name = line.OneOf(name, null) };
        entry.TopicId = (entry.Name is null) != line.Slips() ? id : Uuid.Zero;
        await line.Send<DeleteTopicsResponse>(version => new DeleteTopicsRequest
        {
            TopicNames = version < 6 ? OnceOrTwice(name) : [],
            Topics = version < 6 ? []
                : line.Slips() ? [new() { Name = name }, new() { TopicId = id }]
                : [entry],
            TimeoutMs = TimeoutMs,
        });
    }

    public async EngineTask Grow()
    {
        var topic = new CreatePartitionsRequestTopic
        {
            Name = line.Slips() ? GroupCoordinator.Topic : AnyName(),
            Count = line.Slips() ? int.MaxValue : (int)Random.Between(2, PartitionsMax),
        };
        var factor = line.Image.Topic(topic.Name)?.Partitions[0].Replicas.Count ?? 1;
        topic.Assignments = Random.Chance(1, 2) ? null : [new() { BrokerIds = Replicas(factor) }];
        await line.Send<CreatePartitionsResponse>(_ => new CreatePartitionsRequest
        {
            Topics = OnceOrTwice(topic),
            TimeoutMs = TimeoutMs,
            ValidateOnly = line.Slips(),
        });
    }

    public async EngineTask Reassign()
    {
        var name = AnyName();
        var moves = line.Some(() => new AlterPartitionReassignmentsRequestReassignablePartition
        {
            PartitionIndex = AnyIndex(name),
            Replicas = Random.Chance(1, 4) ? null : Replicas(AnyFactor()),
        });
        await line.Send<AlterPartitionReassignmentsResponse>(version => new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = name, Partitions = [.. moves.DistinctBy(it => it.PartitionIndex)] }],
            AllowReplicationFactorChange = version == 0 || Random.Chance(2, 3),
            TimeoutMs = TimeoutMs,
        });
        await line.Send<ListPartitionReassignmentsResponse>(_ => new ListPartitionReassignmentsRequest
        {
            Topics = Random.Chance(1, 2)
                ? null
                : [new() { Name = name, PartitionIndexes = [AnyIndex(name)] }],
            TimeoutMs = TimeoutMs,
        });
    }

    /// <summary>Asks for an election. Only preferred elections concern the topics of other clients.</summary>
    public async EngineTask Elect(string shared) => await line.Send<ElectLeadersResponse>(version =>
    {
        var type = (sbyte)(version == 0 ? 0 : line.Slips() ? 2 : Random.Below(2));
        var name = type == 0 ? line.OneOf(shared, AnyName()) : AnyName();
        return new ElectLeadersRequest
        {
            ElectionType = type,
            TopicPartitions = type == 0 && Random.Chance(1, 3)
                ? null
                : [new() { Topic = name, Partitions = [.. Enumerable.Range(0, PartitionsMax)] }],
            TimeoutMs = TimeoutMs,
        };
    });

    /// <summary>Describes the cluster. The Metadata request may create its topic.</summary>
    public async EngineTask Describe()
    {
        var name = NewName();
        await line.Send<MetadataResponse>(version => new MetadataRequest
        {
            Topics = version > 0 && line.Slips() ? null : [Named(name, version)],
            AllowAutoTopicCreation = version < 4 || Random.Chance(1, 2),
        });
        await line.Send<DescribeClusterResponse>(version => new DescribeClusterRequest
        {
            EndpointType = version > 0 ? line.OneOf<sbyte>(1, 1, 2, 3) : (sbyte)1,
            IncludeFencedBrokers = version > 1 && Random.Chance(1, 2),
        });
        await line.Send<DescribeTopicPartitionsResponse>(_ => new DescribeTopicPartitionsRequest
        {
            Topics = Random.Chance(1, 2) ? [] : [new() { Name = name }, new() { Name = AnyName() }],
            ResponsePartitionLimit = Random.Below(10),
            Cursor = Random.Chance(1, 2) ? null : Cursor(line.OneOf(name, AnyName())),
        });
    }

    public async EngineTask MoveToDirectory()
    {
        var (name, broker) = (AnyName(), line.OneOf(line.Brokers));
        var directory = new AlterReplicaLogDirsRequestAlterReplicaLogDir
        {
            Path = line.Slips()
                ? "nowhere"
                : line.OneOf(line.Plan.Nodes.First(it => it.Id == broker).AllDisks),
            Topics = [new() { Name = name, Partitions = [AnyIndex(name)] }],
        };
        await line.SendTo<AlterReplicaLogDirsResponse>(
            broker, _ => new AlterReplicaLogDirsRequest { Dirs = [directory] });
    }

    public async EngineTask Fill()
    {
        if (Existing is [_, ..] all && line.OneOf(all) is var topic
            && line.OneOf(topic.Partitions) is { Leader.Value: >= 0 } partition)
        {
            var data = new ProduceRequestPartitionProduceData
            {
                Index = partition.Index,
                Records = FillerBatch.Of(line.Client.Shard, Random, ValueBytesMax, line.OneOf(1, 3, 4)),
            };
            var request = new ProduceRequest
            {
                Acks = 1,
                TimeoutMs = AdminLine.TimeoutMs,
                TopicData = [new() { TopicId = topic.Id, PartitionData = [data] }],
            };
            var response = await line.SendTo<ProduceResponse>(partition.Leader.Value, request);
            if (response is { Responses: [{ PartitionResponses: [{ BaseOffset: > 0 } stored] }] }
                && line.Slips())
            {
                var start = Random.Between(stored.BaseOffset / 2, stored.BaseOffset);
                await Trim(topic, partition, line.OneOf(start, start, stored.BaseOffset + 2, -1));
            }
        }
    }

    /// <summary>Acts like a tool that keeps topics in files, and knows nothing of the default.</summary>
    private async EngineTask RepeatConfigs(string name)
    {
        var own = line.Image.Configs(ConfigResource.OfTopic(name)).Remove(TopicRules.MinInSyncReplicasName);
        var entry = new AlterConfigsRequestResource
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = name,
            Configs =
            [
                .. own.Select(static it =>
                    new AlterConfigsRequestAlterableConfig { Name = it.Key, Value = it.Value }),
            ],
        };
        line.Client.Shard.Trace.Mark("client.minimum-left-out");
        await line.Send<AlterConfigsResponse>(_ => new AlterConfigsRequest { Resources = [entry] });
    }

    /// <summary>
    /// Deletes records, so that new and lagging replicas start at the leader's log start, often in a batch.
    /// </summary>
    private async EngineTask Trim(TopicImage topic, PartitionImage partition, long start)
    {
        var deletion = new DeleteRecordsRequestPartition { PartitionIndex = partition.Index, Offset = start };
        await line.SendTo<DeleteRecordsResponse>(partition.Leader.Value, _ => new DeleteRecordsRequest
        {
            Topics = [new() { Name = topic.Name, Partitions = [deletion] }],
            TimeoutMs = AdminLine.TimeoutMs / 10,
        });
    }

    /// <summary>Versions 10 and 11 have a field for the topic id, but must refuse it.</summary>
    private MetadataRequestTopic Named(string name, short version) => version < 10 || Random.Chance(1, 2)
        ? new() { Name = name }
        : new() { Name = null, TopicId = line.Image.Topic(name)?.Id ?? AdminLine.UnknownId };

    private DescribeTopicPartitionsRequestCursor Cursor(string name) =>
        new() { TopicName = name, PartitionIndex = AnyIndex(name) };

    private CreateTopicsRequestCreatableTopic NewTopic()
    {
        var (count, factor, isManual) = ((int)Random.Between(1, 2), AnyFactor(), Random.Chance(1, 3));
        var topic = new CreateTopicsRequestCreatableTopic
        {
            Name = NewName(),
            NumPartitions = line.Slips() ? line.OneOf(-1, 0, int.MaxValue) : isManual ? -1 : count,
            ReplicationFactor =
                (short)(line.Slips() ? line.OneOf(-1, 0, line.Brokers.Count + 1) : isManual ? -1 : factor),
            Configs = [new() { Name = "segment.ms", Value = line.Slips() ? "soon" : "500" }],
        };
        foreach (var (name, value) in ClusterChanges.TopicConfigs(line))
        {
            topic.Configs.Add(new() { Name = name, Value = value });
        }
        while (isManual && count-- > 0)
        {
            var index = line.Slips() ? count + 1 : count;
            topic.Assignments.Add(new() { PartitionIndex = index, BrokerIds = Replicas(factor) });
        }
        return topic;
    }

    private List<int> Replicas(int count)
    {
        var replicas = Random.Shuffled(line.Brokers).Take(count).ToList();
        return !line.Slips() ? replicas
            : line.OneOf<List<int>>(replicas[1..], [.. replicas, replicas[0]], [AdminLine.UnknownNode]);
    }

    private string NewName() => line.Slips()
        ? line.OneOf("", "..", "ops?", new string('o', 250), MetadataQuorum.Topic)
        : line.OneOf<string>(Names);

    private int AnyFactor() => int.Min(line.OneOf(1, 2, 2, 3), line.Brokers.Count);

    private int AnyIndex(string name) =>
        (line.Image.Topic(name)?.Partitions.Count ?? 1) is var count && line.Slips()
            ? line.OneOf(-1, count)
            : Random.Below(count);

    private List<T> OnceOrTwice<T>(T entry) => line.Slips() ? [entry, entry] : [entry];
}
