using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Settings;
using Testbed.Tests.Engine.Wire;
using Testbed.Wire;
using Testbed.Wire.Generator.Schema;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Tests.Engine.Node.Extremes;

/// <summary>
/// Gives a field a value that its handler probably accepts. It learns ids and epochs from successful
/// requests, so that later requests continue a membership or transaction, also one with an extreme name.
/// </summary>
/// <param name="random">Chooses among the values.</param>
/// <param name="node">The only address that requests name, because the node may connect to it.</param>
internal sealed class OrdinaryValues(Random random, NetworkAddress node)
{
    /// <summary>No request draws this id, because an operator may rightly unregister the node.</summary>
    public const int NodeId = 77_777_777;

    public static readonly ApiKey[] Forwarded =
    [
        ApiKey.CreateTopics, ApiKey.CreateAcls, ApiKey.DeleteAcls, ApiKey.CreateDelegationToken,
        ApiKey.IncrementalAlterConfigs, ApiKey.ElectLeaders, ApiKey.DescribeQuorum, ApiKey.Metadata,
    ];

    private static readonly string[] Topics = ["plain", "compacted", "recompressed"];

    private static readonly string[] Features =
    [
        "metadata.version", "group.version", "transaction.version", "eligible.leader.replicas.version",
        "share.version", "streams.version", "kraft.version",
    ];

    private static readonly string[] Learned =
    [
        "GroupId", "MemberId", "GenerationId", "MemberEpoch", "TransactionalId", "ProducerId",
        "ProducerEpoch", "ClusterId", "Hmac", "BrokerEpoch", "ClientInstanceId", "SubscriptionId",
        "SessionId",
    ];

    private readonly Dictionary<string, object> _known = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Uuid> _topicIds = new(StringComparer.Ordinal);
    private string _created = Topics[0];
    private string _topic = Topics[0];
    private (int Type, string Resource, string Name, string Value) _setting;
    private bool _isNewcomer;
    private byte[] _inner = [];

    /// <summary>Creates the topics that ordinary requests name.</summary>
    public static CreateTopicsRequest Creation => new()
    {
        TimeoutMs = 60_000,
        Topics =
        [
            Topic(Topics[0], "retention.bytes=50000000", "segment.bytes=10000000"),
            Topic(Topics[1], "cleanup.policy=compact", "segment.ms=100", "min.cleanable.dirty.ratio=0.1"),
            Topic(Topics[2], "compression.type=zstd", "compression.zstd.level=22"),
        ],
    };

    /// <summary>Returns the requests after which a request of this API finds a member or a session.</summary>
    public static ApiKey[] Before(ApiKey api) => api switch
    {
        ApiKey.Heartbeat => [ApiKey.JoinGroup, ApiKey.JoinGroup, ApiKey.SyncGroup],
        ApiKey.SyncGroup or ApiKey.LeaveGroup => [ApiKey.JoinGroup, ApiKey.JoinGroup],
        ApiKey.RenewDelegationToken or ApiKey.ExpireDelegationToken => [ApiKey.CreateDelegationToken],
        ApiKey.BrokerHeartbeat or ApiKey.AllocateProducerIds or ApiKey.AlterPartition
            or ApiKey.AssignReplicasToDirs => [ApiKey.BrokerRegistration],
        ApiKey.AddPartitionsToTxn or ApiKey.AddOffsetsToTxn => [ApiKey.InitProducerId],
        ApiKey.EndTxn or ApiKey.TxnOffsetCommit => [ApiKey.InitProducerId, ApiKey.AddOffsetsToTxn],
        ApiKey.StreamsGroupDescribe => [ApiKey.StreamsGroupHeartbeat],
        ApiKey.PushTelemetry => [ApiKey.GetTelemetrySubscriptions],
        ApiKey.ConsumerGroupHeartbeat or ApiKey.ConsumerGroupDescribe => [ApiKey.ConsumerGroupHeartbeat],
        _ => [],
    };

    /// <summary>Draws what the fields of the next request have in common.</summary>
    /// <param name="inner">The request inside an Envelope.</param>
    /// <param name="isNewcomer">False to use the learned ids.</param>
    public void Begin(byte[] inner, bool isNewcomer)
    {
        (_inner, _isNewcomer, _topic) = (inner, isNewcomer, Pick([.. Topics, _created]));
        var (type, resource, table) = Pick<(int, string, SettingTable)>(
        [
            (2, _created, TopicSettingTable.Table), (2, _created, TopicSettingTable.Table),
            (16, "metrics", ClientMetricsSettingTable.Table), (32, "group", GroupSettingTable.Table),
        ]);
        var setting = Pick([.. table.All]);
        _setting = random.Next(6) == 0
            ? (4, Pick(["", $"{NodeId}"]), "plugin.setting", "1")
            : (type, resource, setting.Name, setting.Default ?? "1");
    }

    /// <summary>True for addresses, and for epochs with which a peer may rightly end the quorum.</summary>
    public static bool IsFixed(ApiKey api, StructSchema owner, FieldSchema field) =>
        (field.Name is "Host" or "Port" && owner.Fields.Exists(static it => it.Name == "Port"))
        || (api is ApiKey.Vote or ApiKey.BeginQuorumEpoch or ApiKey.EndQuorumEpoch
            && field.Name.EndsWith("Epoch", StringComparison.Ordinal));

    public int? CountOf(ApiKey api, FieldSchema field) => (api, field.Name) switch
    {
        (ApiKey.CreateTopics, "Assignments") or (ApiKey.ConsumerGroupHeartbeat, "TopicPartitions") => 0,
        (ApiKey.CreateTopics, "Configs") => _setting.Type == 2 ? 1 : 0,
        (ApiKey.CreatePartitions, "Assignments") => null,
        (_, "TaskOffsets" or "TaskEndOffsets") => null,
        (_, "ActiveTasks" or "StandbyTasks" or "WarmupTasks" or "SourceTopicRegex") => 0,
        (_, "Features") => Features.Length,
        (_, "Deletions" or "ForgottenTopicsData" or "OfflineLogDirs" or "ConfigurationKeys") => 0,
        _ => 1,
    };

    /// <summary>Returns the value for each index in a list: always the same one, or different ones.</summary>
    public Func<int, object?> Of(ApiKey api, StructSchema owner, FieldSchema field)
    {
        var name = field.Name.Replace("V3AndBelow", "").Replace("OrMemberEpoch", "").Replace("Filter", "");
        var value = Newcomer(api, name) ?? _known.GetValueOrDefault(name) ?? field.Primitive switch
        {
            null => null,
            "string" => Text(api, owner, name),
            "bytes" => Bytes(name),
            "records" => Batch(),
            "uuid" when name == "TopicId" =>
                api == ApiKey.DeleteTopics ? default : _topicIds.GetValueOrDefault(_topic),
            "uuid" => new Uuid(5, 5),
            "float64" => 1e9,
            "bool" => random.Next(8) == 0,
            _ => (object)Number(api, name, field.Default),
        };
        if (owner.Name == "Feature" && name == "Name")
        {
            return static index => Features[index % Features.Length];
        }
        var isKey = field.IsArray || name is "MemberId" or "GroupId" or "Index" or "Topic"
            || name.Contains("Name") || name.Contains("Partition");
        return !isKey || name == "NumPartitions" || random.Next(3) == 0 ? _ => value : index => value switch
        {
            string { Length: < 1_000 } text when index > 0 => $"{text}{index}",
            long number => number + index,
            _ => value,
        };
    }

    /// <summary>Notes the ids in a response, which has no size prefix. Returns true for a success.</summary>
    public bool Learn(ExtremeRequest request, byte[] frame)
    {
        var reader = new WireReader(frame);
        ResponseFrame.ReadHeader(ref reader, request.Api, request.Version);
        var response = ApiCatalogue.ReadResponse(request.Api, ref reader, request.Version);
        reader.RequireEnd();
        if (!IsSuccess(response))
        {
            return false;
        }
        Learn(request.Decode());
        Learn(response);
        return true;
    }

    public void Learn(IMessage message)
    {
        foreach (var field in MessageFields.Of(message.GetType()).Where(it => Learned.Contains(it.Name)))
        {
            if (field.GetValue(message) is { } value && !(message is IRequest && field.Name == "ClusterId"))
            {
                _known[field.Name] = value is ReadOnlyMemory<byte> bytes ? bytes.ToArray() : value;
            }
        }
        foreach (var topic in (message as CreateTopicsResponse)?.Topics.Take(Topics.Length).Reverse() ?? [])
        {
            (_created, _topicIds[topic.Name]) = (topic.Name, topic.TopicId);
        }
    }

    public T Pick<T>(T[] choices) => choices[random.Next(choices.Length)];

    private static CreateTopicsRequestCreatableTopic Topic(string name, params string[] settings) => new()
    {
        Name = name,
        NumPartitions = 3,
        ReplicationFactor = 1,
        Configs = [.. settings.Select(static it => it.Split('=')).Select(
            static it => new CreateTopicsRequestCreatableTopicConfig { Name = it[0], Value = it[1] })],
    };

    /// <summary>Looks at all error codes, but only at the first entry of each list.</summary>
    private static bool IsSuccess(object? value) => value switch
    {
        ErrorCode error => error is ErrorCode.None or ErrorCode.MemberIdRequired,
        System.Collections.IList list => list.Count == 0 || IsSuccess(list[0]),
        _ => value is null || !MessageFields.IsStruct(value.GetType())
            || MessageFields.Of(value.GetType()).All(field => IsSuccess(field.GetValue(value))),
    };

    /// <summary>Returns the value for a client that starts anew, or null.</summary>
    private object? Newcomer(ApiKey api, string name) => !_isNewcomer ? null : (api, name) switch
    {
        (ApiKey.JoinGroup or ApiKey.ConsumerGroupHeartbeat or ApiKey.OffsetCommit, "GroupId")
            when random.Next(4) > 0 => $"group{random.Next()}",
        (ApiKey.JoinGroup or ApiKey.OffsetCommit or ApiKey.TxnOffsetCommit, "MemberId") => "",
        (ApiKey.OffsetCommit or ApiKey.TxnOffsetCommit, "GenerationId") => -1,
        (ApiKey.ConsumerGroupHeartbeat, "MemberId") => $"member{random.Next()}",
        (ApiKey.ConsumerGroupHeartbeat, "MemberEpoch") or (ApiKey.Fetch, "SessionId" or "SessionEpoch") => 0,
        (ApiKey.InitProducerId, "ProducerId" or "ProducerEpoch") => -1,
        (ApiKey.InitProducerId, "TransactionalId") => $"transaction{random.Next()}",
        (ApiKey.StreamsGroupHeartbeat, "GroupId" or "MemberId") => $"streams{random.Next()}",
        (ApiKey.StreamsGroupHeartbeat, "MemberEpoch") => 0,
        (ApiKey.GetTelemetrySubscriptions, "ClientInstanceId") => Uuid.Zero,
        _ => null,
    };

    private string? Text(ApiKey api, StructSchema owner, string name) => name switch
    {
        "Name" when owner.Name.EndsWith("Config", StringComparison.Ordinal) => _setting.Name,
        "Name" when api == ApiKey.CreateTopics => $"new{random.Next()}-",
        "Name" or "TopicNames" when api == ApiKey.DeleteTopics =>
            Topics.Contains(_created) ? "gone" : _created,
        "Name" when api == ApiKey.JoinGroup => "range",
        "Name" when owner.Name.Contains("Listener") => "CONTROLLER",
        "Name" when api == ApiKey.FetchSnapshot => "__cluster_metadata",
        "TopicName" when api != ApiKey.DescribeTopicPartitions => "__cluster_metadata",
        "Value" => _setting.Value,
        "ResourceName" when api is not (ApiKey.CreateAcls or ApiKey.DeleteAcls or ApiKey.DescribeAcls) =>
            _setting.Resource,
        "Groups" or "GroupIds" or "GroupsNames" => (string)_known.GetValueOrDefault("GroupId", "group"),
        "TransactionalIds" => (string)_known.GetValueOrDefault("TransactionalId", "transaction"),
        "GroupInstanceId" or "InstanceId" or "ClusterId" or "SubscribedTopicRegex" => null,
        "ProtocolName" or "ServerAssignor" => "range",
        "ProtocolType" => "consumer",
        "PrincipalType" or "OwnerPrincipalType" => "User",
        "Principal" => "User:alice",
        "OwnerPrincipalName" => "guest",
        "EntityType" => Pick(["user", "client-id"]),
        "Key" => "producer_byte_rate",
        "Host" => node.Host,
        "Mechanism" => "PLAIN",
        "Feature" => "transaction.version",
        _ => _topic,
    };

    private long Number(ApiKey api, string name, string? byDefault) => name switch
    {
        "SessionTimeoutMs" or "TransactionTimeoutMs" => 10_000,
        "TimeoutMs" or "RebalanceTimeoutMs" or "MaxWaitMs" => 50,
        "PartitionMaxBytes" => 1_000_000,
        "Acks" or "NumPartitions" or "ReplicationFactor" or "Mechanism" => 1,
        "SessionEpoch" or "UpgradeType" => 1,
        "ResourceType" when api is not (ApiKey.CreateAcls or ApiKey.DeleteAcls or ApiKey.DescribeAcls) =>
            _setting.Type,
        "ResourceType" or "ResourceTypes" or "MaxVersionLevel" or "BrokerId" => 2,
        "Count" => random.Next(4, 100),
        "LeaderEpoch" or "ReplicaEpoch" => 1,
        "ResourcePatternType" or "PatternType" => Pick([3, 4]),
        "Operation" or "PermissionType" => 3,
        "ConfigOperation" => Pick([0, 0, 2]),
        "IsolationLevel" or "KeyType" => random.Next(2),
        "Timestamp" => random.Next(-3, 1),
        "Iterations" => 4_096,
        "MaxSupportedVersion" => 100,
        "BrokerIds" or "Replicas" or "VoterId" => NodeId,
        "Port" => node.Port,
        _ => byDefault is null ? 0
            : long.TryParse(byDefault, CultureInfo.InvariantCulture, out var number) ? number
            : Convert.ToInt64(byDefault, 16),
    };

    private byte[] Bytes(string name) => name switch
    {
        "RequestData" => _inner,
        "RequestPrincipal" => [0, 0, 5, .. "User"u8, 6, .. "guest"u8, 0, 0],
        _ => new byte[32],    // an empty subscription or assignment, or a salted password
    };

    private byte[] Batch()
    {
        var options = _isNewcomer ? RecordBatchOptions.Default : new RecordBatchOptions
        {
            ProducerId = (long)_known.GetValueOrDefault("ProducerId", 0L),
            ProducerEpoch = 0,
            BaseSequence = 0,
            IsTransactional = true,
        };
        return ExtremeBatches.Of(options, count: 2, valueBytes: 10);
    }
}
