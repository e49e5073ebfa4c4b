using System;
using System.Collections.Generic;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Engine.Client;

/// <summary>
/// Makes a <see cref="FakeCluster"/> answer the requests of a transactional producer. It checks nothing and
/// writes no markers: every request succeeds unless a test has queued another reply.
/// </summary>
internal sealed class ScriptedCoordinator
{
    private static readonly ApiKey[] Served =
    [
        ApiKey.FindCoordinator, ApiKey.AddPartitionsToTxn, ApiKey.AddOffsetsToTxn, ApiKey.TxnOffsetCommit,
        ApiKey.EndTxn, ApiKey.OffsetFetch,
    ];

    private readonly FakeCluster _cluster;
    private readonly List<(ApiKey Key, Func<Ask, Reply> Reply)> _queued = [];
    private short _epoch = -1;

    public ScriptedCoordinator(FakeCluster cluster)
    {
        _cluster = cluster;
        foreach (var key in Served)
        {
            cluster.Versions[key] = (0, ApiCatalogue.Of(key).HighestStableVersion);
        }
        cluster.Intercept = Handle;
    }

    /// <summary>The finalized transaction.version, and the epoch of the finalized features.</summary>
    public (short Level, long Epoch) Version { get; set; }

    public int Node { get; set; } = 1;

    /// <summary>The producer id in the next InitProducerId or EndTxn response.</summary>
    public long ProducerId { get; set; } = 7;

    /// <summary>Answers the next requests of an API with these errors, one each.</summary>
    public void Refuse(ApiKey key, params ErrorCode[] errors)
    {
        foreach (var error in errors)
        {
            Next(key, ask =>
                key == ApiKey.Produce ? Reply.Refusal(ask, error) : Reply.With(Answer(ask, error)!));
        }
    }

    public void Next(ApiKey key, Func<Ask, Reply> reply) => _queued.Add((key, reply));

    private Reply? Handle(Ask ask)
    {
        var index = _queued.FindIndex(one => one.Key == ask.Request.ApiKey);
        if (index < 0)
        {
            return Answer(ask, ErrorCode.None) is { } answer ? Reply.With(answer) : null;
        }
        var reply = _queued[index].Reply;
        _queued.RemoveAt(index);
        return reply(ask);
    }

    private IResponse? Answer(Ask ask, ErrorCode error) => ask.Request switch
    {
        ApiVersionsRequest => WithFeatures((ApiVersionsResponse)_cluster.Answer(ask)),
        FindCoordinatorRequest find => new FindCoordinatorResponse
        {
            Coordinators = [new() { Key = find.CoordinatorKeys[0], NodeId = Node, ErrorCode = error }],
        },
        InitProducerIdRequest => new InitProducerIdResponse
        {
            ErrorCode = error,
            ProducerId = ProducerId,
            ProducerEpoch = EpochAfter(_epoch, error == ErrorCode.None),
        },
        AddPartitionsToTxnRequest add => new AddPartitionsToTxnResponse
        {
            ResultsByTopicV3AndBelow = add.V3AndBelowTopics.ConvertAll(topic => Added(topic, error)),
        },
        AddOffsetsToTxnRequest => new AddOffsetsToTxnResponse { ErrorCode = error },
        TxnOffsetCommitRequest => new TxnOffsetCommitResponse
        {
            Topics = [new() { Name = "t", Partitions = [new() { ErrorCode = error }] }],
        },
        EndTxnRequest end => new EndTxnResponse
        {
            ErrorCode = error,
            ProducerId = ProducerId,
            ProducerEpoch = EpochAfter(end.ProducerEpoch, error == ErrorCode.None && ask.Version >= 5),
        },
        OffsetFetchRequest fetch => Fetched(fetch.Groups[0], error),
        _ => null,
    };

    private short EpochAfter(short epoch, bool isBumped) => _epoch = isBumped ? (short)(epoch + 1) : _epoch;

    private ApiVersionsResponse WithFeatures(ApiVersionsResponse response)
    {
        response.FinalizedFeaturesEpoch = Version.Epoch;
        response.FinalizedFeatures =
            [new() { Name = "transaction.version", MaxVersionLevel = Version.Level }];
        return response;
    }

    /// <summary>Only the last partition has the error. The others are then not attempted.</summary>
    private static AddPartitionsToTxnResponseTopicResult Added(
        AddPartitionsToTxnRequestTopic topic, ErrorCode error) => new()
        {
            Name = topic.Name,
            ResultsByPartition = topic.Partitions.ConvertAll(index =>
                new AddPartitionsToTxnResponsePartitionResult
                {
                    PartitionIndex = index,
                    PartitionErrorCode = error == ErrorCode.None || index == topic.Partitions[^1]
                        ? error
                        : ErrorCode.OperationNotAttempted,
                }),
        };

    /// <summary>The committed offset of t-0 is always 1.</summary>
    private OffsetFetchResponse Fetched(OffsetFetchRequestGroup group, ErrorCode error)
    {
        var topic = new OffsetFetchResponseTopics
        {
            Name = "t",
            TopicId = _cluster.Topics["t"].Id,
            Partitions = [new() { CommittedOffset = 1, CommittedLeaderEpoch = -1, ErrorCode = error }],
        };
        return new OffsetFetchResponse { Groups = [new() { GroupId = group.GroupId, Topics = [topic] }] };
    }
}
