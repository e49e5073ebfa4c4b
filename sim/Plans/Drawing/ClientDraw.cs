using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Compression;
using Testbed.Foundation;

namespace Testbed.Sim.Plans;

/// <summary>Generates the random clients of a plan.</summary>
internal static class ClientDraw
{
    private const int FirstProducer = 101;
    private const int FirstConsumer = 201;
    private const int Deleter = 301;
    private const int StaleLeader = 401;
    private const int Stranger = 402;
    private const int FirstGroupMember = 501;
    private const int GroupMembersMax = 4;
    private const int ProducersMax = 3;
    private const int ConsumersMax = 2;

    /// <summary>A third of the producers do not compress. The others use each codec equally often.</summary>
    private static System.ReadOnlySpan<CompressionCodec> Codecs =>
    [
        CompressionCodec.None, CompressionCodec.None, CompressionCodec.Gzip, CompressionCodec.Lz4,
        CompressionCodec.Snappy, CompressionCodec.Zstd,
    ];

    public static IReadOnlyList<ClientPlan> Clients(
        ulong seed, IReadOnlyList<TopicPlan> topics, IReadOnlyList<NodePlan> nodes)
    {
        var isCluster = nodes.Count > 1;
        var random = PlanDraw.Stream(seed, "clients");
        var producerCount = (int)random.Between(1, ProducersMax);
        var consumerCount = random.Below(ConsumersMax + 1);
        var clients = new List<ClientPlan>();
        foreach (var topic in topics)
        {
            var isForOne = topic.IsCompacted || topic.Name == TopicDraw.PassingName;
            for (var i = 0; i < (isForOne ? 1 : producerCount); i++)
            {
                clients.Add(Producer(seed, FirstProducer + clients.Count, topic));
            }
        }
        var plain = topics
            .Where(static topic => !topic.IsCompacted && topic.Name != TopicDraw.PassingName)
            .ToList();
        for (var i = 0; i < consumerCount; i++)
        {
            var id = FirstConsumer + i;
            var consumer = Consumer(PlanDraw.Stream(seed, "client", id), id, plain[i % plain.Count]);
            clients.Add(isCluster && ClusterDraw.HasRacks(seed)
                ? consumer with { Rack = ClusterDraw.RackOf(id) }
                : consumer);
        }
        if (plain.Count > 1 && random.Chance(1, 2))
        {
            var pauseMsMax = random.Between(100, 4_000);
            clients.Add(new DeleterPlan { Id = Deleter, Topic = plain[1].Name, PauseMsMax = pauseMsMax });
        }
        if (isCluster && random.Chance(1, 2))
        {
            clients.Add(new StaleLeaderPlan { Id = StaleLeader, Topic = plain[0].Name });
        }
        if (isCluster && random.Chance(1, 2))
        {
            clients.Add(new StrangerPlan { Id = Stranger, Topic = plain[0].Name });
        }
        var members = Group(PlanDraw.Stream(seed, "group"), plain[0], topics).ToList();
        var lasting = topics.Where(static topic => topic.Name != TopicDraw.PassingName);
        clients.AddRange(OperatorDraw.Operators(seed, lasting, nodes, members.Count > 0));
        clients.AddRange(members);
        return clients;
    }

    /// <summary>Generates the members of a consumer group, in a third of the runs.</summary>
    private static IEnumerable<GroupMemberPlan> Group(
        Prng random, TopicPlan topic, IReadOnlyList<TopicPlan> topics)
    {
        var count = random.Chance(1, 3) ? (int)random.Between(1, GroupMembersMax) : 0;
        var isCooperative = random.Chance(1, 2);
        var passing = topics.FirstOrDefault(static topic => topic.Name == TopicDraw.PassingName)?.Name;

        // Each member's chance out of 4 to use the KIP-848 protocol; mixed protocols convert the group.
        var consumersOf4 = random.Below(5);
        for (var i = 0; i < count; i++)
        {
            yield return new GroupMemberPlan
            {
                Id = FirstGroupMember + i,
                Topic = topic.Name,
                Besides = random.Chance(1, 2) ? passing : null,
                Group = "readers",
                Instance = random.Chance(1, 3) ? $"reader-{i / 2}" : null,
                IsCooperative = isCooperative,
                SessionTimeoutMs = (int)random.Between(1_000, 6_000),
                StayMsMax = random.Between(100, 20_000),
                SlowOneIn = random.Chance(1, 2) ? (int)random.Between(5, 100) : 0,
                CommitsOneIn = (int)random.Between(1, 10),
                Protocol = random.Chance(consumersOf4, 4) ? GroupProtocol.Consumer : GroupProtocol.Classic,
                BusyMsMax = random.Chance(1, 2) ? (int)random.Between(20, GroupMemberPlan.BusyMsLimit) : 0,
            };
        }
    }

    private static ProducerPlan Producer(ulong seed, int id, TopicPlan topic)
    {
        var random = PlanDraw.Stream(seed, "client", id);
        ProducerPlan plan = topic switch
        {
            { IsCompacted: true } => new KeyedProducerPlan
            {
                Id = id,
                Topic = topic.Name,
                RecordsPerKey = (int)random.Between(0, 10),
            },
            { Name: TopicDraw.PassingName } => new TopicLifePlan
            {
                Id = id,
                Topic = topic.Name,
                RecordsMax = (int)random.Between(1, 200),
                PartitionsAtFirst = (int)random.Between(1, topic.Partitions),
            },
            _ => new ProducerPlan { Id = id, Topic = topic.Name },
        };
        return plan with
        {
            PauseMsMax = random.Between(5, 80),
            ValueBytesMax = (int)random.Between(1, 1 << (int)random.Between(4, 12)),
            Codec = Codecs[random.Below(Codecs.Length)],
            LingerMs = random.Between(0, 20),
            InFlightMax = (int)random.Between(1, 5),
            BurstRecords = (int)random.Between(0, 40),
        };
    }

    private static ConsumerPlan Consumer(Prng random, int id, TopicPlan topic) => new()
    {
        Id = id,
        Topic = topic.Name,
        PartitionBytesMax = (int)random.Between(500, 200_000),
        FetchWaitMs = (int)random.Between(10, 500),
        GoesBackOneIn = random.Chance(1, 2) ? (int)random.Between(2, 40) : 0,
        AsksForEndOneIn = (int)random.Between(0, 10),
        ReadsCommitted = random.Chance(1, 2),
    };
}
