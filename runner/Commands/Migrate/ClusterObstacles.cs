using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Node.Controller;
using Testbed.Node.Metadata;
using Testbed.Node.Serving;
using Testbed.Operations.Sessions;
using Testbed.Runner.Commands.Cluster;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Runner.Commands.Migrate;

/// <summary>
/// Asks a running cluster for its versions, settings and topics. A question without an answer is an obstacle
/// too, because it could hide one.
/// </summary>
internal sealed class ClusterObstacles(ClusterClient cluster, MemoryObstacles memory)
{
    private const long TimeoutMs = ClientSession.QueryTimeoutMs;
    private const int TopicsPerRequest = 200;
    private const string Oldest = "4.0";

    private readonly Admin _admin = new(cluster);
    private readonly List<Obstacle> _found = [];
    private readonly List<ApiVersionsResponse> _brokers = [];

    public async EngineTask<List<Obstacle>> Find()
    {
        foreach (var id in cluster.Metadata.Brokers.Keys.ToList())
        {
            await CheckBroker(id, $"broker {id}");
        }
        var acls = await _admin.Acls.Describe(new AclFilter(), TimeoutMs);
        if (acls.Error != ErrorCode.SecurityDisabled && IsAnswered("the ACLs", acls.Error))
        {
            _found.AddRange(_brokers.SelectMany(it => OfRanges(acls.Value!, it)).Distinct());
        }
        var quorum = await _admin.DescribeQuorum(TimeoutMs);
        if (IsAnswered("the quorum", quorum.Error) && quorum.Value!.Voters.Count < 3)
        {
            const string Problem = "has fewer than three voters, so it stops while one is replaced";
            _found.Add(new("availability", "the quorum", Problem, "Add voters, or plan a pause", false));
        }
        // Only a user who may see all topics learns that a name is free.
        var free = await _admin.DescribeTopics([$"{Guid.NewGuid()}"], TimeoutMs);
        var topics = await _admin.ListTopics(TimeoutMs);
        var areHidden = free.Value is [{ Error: ErrorCode.TopicAuthorizationFailed }];
        IsAnswered("the list of topics", areHidden ? ErrorCode.TopicAuthorizationFailed : topics.Error);
        foreach (var some in (topics.Value ?? []).Chunk(TopicsPerRequest))
        {
            var configs = await Describe(ConfigResourceKind.Topic, [.. some.Select(static it => it.Name)]);
            _found.AddRange(some.SelectMany(topic => OfTopic(topic, [.. configs[topic.Name]])));
            _found.AddRange(some.SelectMany(topic => memory.OfTopic(topic.Name, [.. configs[topic.Name]])));
        }
        var partitions = (topics.Value ?? []).SelectMany(static it => it.Partitions);
        _found.AddRange(memory.OfReplicas(partitions.SelectMany(static it => it.Replicas)));
        return _found;
    }

    public static IEnumerable<Obstacle> OfVersions(string place, ApiVersionsResponse node)
    {
        var versions = new BrokerVersions(node);
        var newest = versions.MetadataVersionMax;
        if (newest < KafkaReleases.LevelOf(Oldest))
        {
            yield return new(
                "version",
                place,
                newest == 0 ? "does not use KRaft" : $"runs a release before {Oldest}",
                $"Upgrade all nodes to Kafka {Oldest} or later, or copy the topics with MirrorMaker");
        }
        else if (newest != MetadataVersions.MetadataVersion && KafkaControllers.IsKafka(versions))
        {
            const string Fix = "Try it first with `testbed verify --seed 1..20 --nodes kafka,testbed`";
            var problem = newest is >= MetadataVersions.FirstOfKafka44 and <= MetadataVersions.Highest
                ? "runs Kafka 4.4. Testbed follows its source, but no real 4.4 node has been tried"
                : "does not run Kafka 4.3, the only tested release";
            yield return new("version", place, problem, Fix, false);
        }
        foreach (var one in node.FinalizedFeatures.Where(
            static it => !UnservedData.Supports(it.Name, it.MaxVersionLevel)))
        {
            yield return new(
                "version",
                "the cluster",
                $"uses {one.Name}={one.MaxVersionLevel}, which Testbed does not support",
                "Downgrade the feature, use a newer Testbed, or copy the topics with MirrorMaker");
        }
    }

    /// <summary>
    /// Finds the address ranges whose effect would change. Kafka 4.3 ignores them, and 4.4 applies them at
    /// every metadata.version. Below 4.4-IV1, Testbed applies only those that deny.
    /// </summary>
    public static IEnumerable<Obstacle> OfRanges(IEnumerable<Acl> acls, ApiVersionsResponse node)
    {
        const short Needed = MetadataVersions.WithAddressRanges;
        var versions = new BrokerVersions(node);
        var isEarly = KafkaControllers.IsKafka(versions) && !node.FinalizedFeatures.Exists(
            static it => it is { Name: Features.MetadataVersion, MaxVersionLevel: >= Needed });
        var (changing, problem, fix) = versions.MetadataVersionMax >= Needed
            ? (AclPermission.Allow, "would no longer allow", "Raise metadata.version to 4.4 under Kafka")
            : (
                AclPermission.Deny,
                "has no effect now, but would deny",
                "Remove it, or name single addresses");
        return acls.Where(it => isEarly && it.Permission == changing && AclIndex.HasRange(it)).Select(it =>
            new Obstacle(
                "acl", $"an ACL of {it.Principal} on {it.Resource} {it.Name}", $"{problem} {it.Host}", fix));
    }

    public static IEnumerable<Obstacle> OfTopic(TopicDescription topic, List<DescribedConfig> configs)
    {
        var place = $"topic {topic.Name}";
        if (bool.TryParse(Value(UnservedData.TieredTopic), out var isTiered) && isTiered)
        {
            yield return new(
                "tiered-storage", place, "Testbed cannot read tiered records", UnservedData.TieredFix);
        }
        if (topic.Partitions.Any(static it => it.Isr.Count < it.Replicas.Count || it.Leader == NodeId.None))
        {
            yield return new(
                "health", place, "a replica is not in sync", "Start all brokers, and let them catch up");
        }
        if (topic.Name == OwnClients.RegistryTopic)
        {
            const string Problem = "lacks the schema.compatibility.level of Confluent's registry; here it is "
                + "BACKWARD";
            const string Fix = "If you have another level, put it into /config/:.__GLOBAL: before the "
                + "takeover";
            yield return new("schemas", place, Problem, Fix, false);
        }
        if (int.TryParse(Value("min.insync.replicas"), out var needed)
            && topic.Partitions.Any(it => it.Replicas.Count <= needed))
        {
            const string Problem = "no replica is spare, so writes stop while a broker is replaced";
            yield return new("availability", place, Problem, "Add a replica, or plan a pause", false);
        }

        string? Value(string name) => configs.Find(it => it.Name == name)?.Value;
    }

    private async EngineTask CheckBroker(int id, string place)
    {
        var request = new ApiVersionsRequest { ClientSoftwareName = "testbed", ClientSoftwareVersion = "1" };
        var told = await cluster.Send<ApiVersionsResponse>(new NodeId(id), request, new(TimeoutMs));
        if (IsAnswered(place, told.Response?.ErrorCode ?? told.Error))
        {
            _brokers.Add(told.Response!);
            _found.AddRange(OfVersions(place, told.Response!));
            var configs = (await Describe(ConfigResourceKind.Broker, [$"{id}"]))[$"{id}"];
            _found.AddRange(SettingObstacles.OfDynamic(place, configs));
            memory.NoteBroker(configs);
            var given = configs
                .Where(static it => it is { IsDefault: false, Value: not null })
                .ToDictionary(static it => it.Name, static it => it.Value!);
            _found.AddRange(SettingObstacles.Find(place, given));
        }
    }

    private async EngineTask<ILookup<string, DescribedConfig>> Describe(
        ConfigResourceKind kind, List<string> names)
    {
        var (told, word) =
            (await _admin.DescribeConfigs(kind, names, TimeoutMs), $"{kind}".ToLowerInvariant());
        names.ForEach(name => IsAnswered($"{word} {name}", told.Error));
        return (told.Value ?? []).Where(it => IsAnswered($"{word} {it.Name}", it.Error))
            .SelectMany(static it => it.Entries, static (owner, entry) => (owner.Name, Entry: entry))
            .ToLookup(static it => it.Name, static it => it.Entry);
    }

    private bool IsAnswered(string place, ErrorCode error)
    {
        if (error != ErrorCode.None)
        {
            const string Fix = "Repeat the check as a super user, while all nodes run";
            _found.Add(new("unchecked", place, $"not checked: {ClientErrors.Words(error)}", Fix));
        }
        return error == ErrorCode.None;
    }
}
