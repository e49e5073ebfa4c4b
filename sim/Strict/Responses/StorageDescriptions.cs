using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Sim.Oracles;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>The model of DescribeLogDirs, AlterReplicaLogDirs and DescribeProducers.</summary>
internal static class StorageDescriptions
{
    public static string? Problem(Answer answer, IResponse response) => (answer.Call.Request, response) switch
    {
        (DescribeLogDirsRequest { Cut.Id.IsZero: true } request, DescribeLogDirsResponse told)
            when answer.IsImmediate =>
            Lines.Difference(
                LogDirectories(answer).SelectMany(it => Directory(answer, request, it)),
                told.Results.SelectMany(it => LinesOf(answer, request, it))),
        (AlterReplicaLogDirsRequest { Dirs: [{ Topics: [{ Partitions: [var index] } topic] } target] },
            AlterReplicaLogDirsResponse { Results: [{ Partitions: [var told] }] }) =>
            Problem(answer, target.Path, (topic.Name, index), told.ErrorCode),
        (DescribeProducersRequest request, DescribeProducersResponse told) => Lines.Difference(
            request.Topics.SelectMany(
                static it => it.PartitionIndexes, static (it, index) => (it.Name, index))
                .Distinct().SelectMany(it => Producers(answer, it.Name, it.index)),
            told.Topics.SelectMany(
                static topic => topic.Partitions.SelectMany(it => LinesOf(topic.Name, it)))),
        _ => null,
    };

    private static IEnumerable<LogDirectory> LogDirectories(Answer answer) => answer.Node.Directories
        .Where(it => answer.Call.Server.LogDisks.Any(disk => disk.Name == it.Disk.Name));

    private static bool IsCordoned(Answer answer, string directory)
    {
        const string Name = "cordoned.log.dirs";
        var own = answer.Image.Configs(new ConfigResource(ConfigResourceType.Broker, $"{answer.Call.Node}"));
        var cordoned = own.Find(Name) ?? answer.Call.Server.Setting(Name) ?? "";
        return cordoned == "*" || cordoned.Split(',').Contains(directory);
    }

    private static bool IsAsked(Answer answer, DescribeLogDirsRequest request, string topic, int index) =>
        request.Topics is null || (answer.Image.Topic(topic) is not null
            && request.Topics.Exists(it => it.Topic == topic && it.Partitions.Contains(index)));

    private static IEnumerable<string> Directory(
        Answer answer, DescribeLogDirsRequest request, LogDirectory own) =>
    [
        $"{own.Disk.Name} {(own.IsOffline ? ErrorCode.KafkaStorageError : ErrorCode.None)}, "
            + $"cordoned {IsCordoned(answer, own.Disk.Name)}",
        .. from it in answer.Node.Partitions.All
           where it.Log.LogDir == own && !own.IsOffline
               && IsAsked(answer, request, it.Name.Topic, it.Name.Partition)
           select $"{own.Disk.Name}/{it.Name} has {it.Log.SizeBytes} bytes and lags by 0",
    ];

    /// <summary>A future replica is left out if it can be the copy of a requested replica.</summary>
    private static IEnumerable<string> LinesOf(
        Answer answer, DescribeLogDirsRequest request, DescribeLogDirsResponseResult told) =>
    [
        $"{told.LogDir} {told.ErrorCode}, cordoned {told.IsCordoned}",
        .. from topic in told.Topics
           from it in topic.Partitions
           let original = answer.Node.Partitions.Find(topic.Name, it.PartitionIndex)
           where !it.IsFutureKey || original is null || original.Log.Disk.Name == told.LogDir
               || !IsAsked(answer, request, topic.Name, it.PartitionIndex)
           select $"{told.LogDir}/{topic.Name}-{it.PartitionIndex}{(it.IsFutureKey ? "-future" : "")} "
               + $"has {it.PartitionSize} bytes and lags by {it.OffsetLag}",
    ];

    /// <summary>A move that waits for the disk may fail for a later reason.</summary>
    private static string? Problem(Answer answer, string path, (string Topic, int Index) name, ErrorCode told)
    {
        var target = LogDirectories(answer).FirstOrDefault(it => it.Disk.Name == path);
        var replica = answer.Replica(answer.Image.Topic(name.Topic), name.Index);
        var error = Answer.FirstOf(
            (!answer.Rights.May(AclOperation.Alter, AclResource.Cluster),
                ErrorCode.ClusterAuthorizationFailed),
            (target is null, ErrorCode.LogDirNotFound),
            (IsCordoned(answer, path) && replica?.Log.LogDir != target, ErrorCode.InvalidReplicaAssignment),
            (target is { IsOffline: true } || replica is { Log.IsOffline: true },
                ErrorCode.KafkaStorageError),
            (replica is null, ErrorCode.ReplicaNotAvailable));
        var mayFail = told == ErrorCode.ReplicaNotAvailable
            ? answer.Node.IsStopping
            : told == ErrorCode.KafkaStorageError && answer.Call.Server.LacksSpace;
        return !answer.IsImmediate || told == error || mayFail ? null : $"is {told} instead of {error}";
    }

    private static IEnumerable<string> Producers(Answer answer, string name, int index)
    {
        var topic = answer.Image.Topic(name);
        var error = Answer.FirstOf(
            (!ImageFacts.IsTopicName(name), ErrorCode.InvalidTopicException),
            (!answer.Rights.May(AclOperation.Read, AclResource.Topic, name),
                ErrorCode.TopicAuthorizationFailed),
            (true, answer.RefusalOfReplica(topic, index, epoch: -1, needsLeader: false)));
        var states = error == ErrorCode.None ? answer.Replica(topic, index)!.Log.Producers.All : [];
        return
        [
            $"{name}-{index} {error}",
            .. states.Select(it => $"{name}-{index} producer {it.Id.Value}/{it.Epoch}/{it.CoordinatorEpoch} "
                + $"at {(it.BatchCount > 0 ? it.Last.LastSequence : -1)} and {it.LastTimestampMs}, "
                + $"open from {it.CurrentTransactionStart?.Value ?? -1}"),
        ];
    }

    private static IEnumerable<string> LinesOf(
        string name, DescribeProducersResponsePartitionResponse told) =>
    [
        $"{name}-{told.PartitionIndex} {told.ErrorCode}",
        .. told.ActiveProducers.Select(it =>
            $"{name}-{told.PartitionIndex} producer {it.ProducerId}/{it.ProducerEpoch}/{it.CoordinatorEpoch} "
            + $"at {it.LastSequence} and {it.LastTimestamp}, open from {it.CurrentTxnStartOffset}"),
    ];
}
