using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Node.Transactions;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>The part of a request that concerns one transactional id.</summary>
/// <param name="Id">The transactional id.</param>
/// <param name="Rule">Looks the request up in the contract.</param>
/// <param name="ErrorOf">Finds this part's error in the response.</param>
internal sealed record TransactionCall(
    string Id, Func<TransactionContract, TransactionVerdict> Rule, Func<IResponse, ErrorCode> ErrorOf)
{
    /// <summary>The names of the states that Kafka knows.</summary>
    public static ImmutableArray<string> States { get; } =
    [
        "Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort", "Dead",
        "PrepareEpochFence",
    ];

    /// <summary>Whether a successful response describes this state.</summary>
    public Func<IResponse, TransactionEntry?, bool> Describes { get; private init; } = static (_, _) => true;

    /// <summary>Returns the error of a request that is invalid in every state, or None.</summary>
    public Func<CoordinatorTerm, ErrorCode> Flaw { get; private init; } = static _ => ErrorCode.None;

    /// <summary>The error that tells the client that it is fenced (KIP-588).</summary>
    public ErrorCode Fenced { get; private init; } = ErrorCode.ProducerFenced;

    /// <summary>The time of the request, and the end of the metadata that the node had by then.</summary>
    public (Instant Time, Offset Metadata, bool CouldCommit) Arrival { get; set; }

    /// <summary>The answers that were right at some time since the request arrived.</summary>
    public List<(ErrorCode Error, TransactionEntry? State, Offset End)> Answers { get; } = [];

    /// <summary>Splits a request. <paramref name="term"/> is any current term of the node.</summary>
    public static IEnumerable<TransactionCall> Of(IRequest request, short version, CoordinatorTerm term) =>
        request switch
        {
            InitProducerIdRequest { TransactionalId: not null } init => [Init(init, version)],
            EndTxnRequest end => [End(end, version)],
            AddOffsetsToTxnRequest add => [AddOffsets(add, version, term)],
            AddPartitionsToTxnRequest add when version < 4 => AddOfProducer(add, version),
            AddPartitionsToTxnRequest add => add.Transactions.SelectMany(AddOfBroker),
            DescribeTransactionsRequest describe => describe.TransactionalIds.Distinct().Select(Describe),
            _ => [],
        };

    private static ErrorCode FencedIf(bool isKnown) =>
        isKnown ? ErrorCode.ProducerFenced : ErrorCode.InvalidProducerEpoch;

    private static TransactionCall Init(InitProducerIdRequest request, short version) => new(
        request.TransactionalId!,
        rules => rules.Init(new(request.ProducerId, request.ProducerEpoch), request.TransactionTimeoutMs),
        static response => ((InitProducerIdResponse)response).ErrorCode)
    {
        Fenced = FencedIf(version >= 4),
        Flaw = term => request.TransactionTimeoutMs is > 0 and var timeoutMs
            && timeoutMs <= term.Setting("transaction.max.timeout.ms")
                ? ErrorCode.None
                : ErrorCode.InvalidTransactionTimeout,
        Describes = static (response, state) => response is InitProducerIdResponse told
            && state!.Producer == new ProducerStamp(told.ProducerId, told.ProducerEpoch),
    };

    private static TransactionCall End(EndTxnRequest request, short version) => new(
        request.TransactionalId,
        rules => version < 5
            ? rules.EndVersion1(new(request.ProducerId, request.ProducerEpoch), request.Committed)
            : rules.EndVersion2(new(request.ProducerId, request.ProducerEpoch), request.Committed),
        static response => ((EndTxnResponse)response).ErrorCode)
    {
        Fenced = FencedIf(version >= 2),
        Describes = static (response, state) => response is EndTxnResponse told
            && TransactionContract.OwnerOf(state!) == new ProducerStamp(told.ProducerId, told.ProducerEpoch),
    };

    private static TransactionCall AddOffsets(AddOffsetsToTxnRequest add, short version, CoordinatorTerm term)
    {
        var count = term.Image.Topic(GroupCoordinator.Topic)?.Partitions.Count
            ?? (int)term.Setting("offsets.topic.num.partitions");
        var at = new TopicPartition(GroupCoordinator.Topic, CoordinatorTopic.PartitionOf(add.GroupId, count));
        return new(
            add.TransactionalId,
            rules => rules.Add(new(add.ProducerId, add.ProducerEpoch), [at], isVersion2: false),
            static response => ((AddOffsetsToTxnResponse)response).ErrorCode)
        {
            Fenced = FencedIf(version >= 2),
        };
    }

    private static IEnumerable<TransactionCall> AddOfProducer(AddPartitionsToTxnRequest add, short version)
    {
        var all = PartitionsOf(add.V3AndBelowTopics);
        var sender = new ProducerStamp(add.V3AndBelowProducerId, add.V3AndBelowProducerEpoch);
        return all.Select(one => new TransactionCall(
            add.V3AndBelowTransactionalId,
            rules => rules.Add(sender, all, isVersion2: false),
            response => ErrorIn(((AddPartitionsToTxnResponse)response).ResultsByTopicV3AndBelow, one))
        {
            Fenced = FencedIf(version >= 2),
            Flaw = term => FlawOf(one, all, partition => partition.Topic[0] == '_'
                ? ErrorCode.TopicAuthorizationFailed
                : Missing(term, partition)),
        });
    }

    private static IEnumerable<TransactionCall> AddOfBroker(AddPartitionsToTxnRequestTransaction add)
    {
        var (all, sender) = (PartitionsOf(add.Topics), new ProducerStamp(add.ProducerId, add.ProducerEpoch));
        return all.Select(one => new TransactionCall(
            add.TransactionalId,
            rules => add.VerifyOnly ? rules.Verify(sender, one) : rules.Add(sender, all, isVersion2: true),
            told => ErrorIn(
                ((AddPartitionsToTxnResponse)told).ResultsByTransaction
                    .Single(it => it.TransactionalId == add.TransactionalId).TopicResults,
                one))
        {
            Flaw = term => FlawOf(one, all, partition => Missing(term, partition)),
        });
    }

    private static TransactionCall Describe(string id, int at) => new(
        id,
        static _ => new(ErrorCode.None) { IsRead = true },
        response => ((DescribeTransactionsResponse)response).TransactionStates[at].ErrorCode is var error
            && error != ErrorCode.TransactionalIdNotFound ? error : ErrorCode.None)
    {
        Describes = (response, state) =>
        {
            var told = ((DescribeTransactionsResponse)response).TransactionStates[at];
            return state is null
                ? told.ErrorCode == ErrorCode.TransactionalIdNotFound
                : (told.TransactionState, told.TransactionTimeoutMs, told.TransactionStartTimeMs)
                    == (state.Status.ToString(), state.TimeoutMs, state.StartedMs)
                    && state.Producer == new ProducerStamp(told.ProducerId, told.ProducerEpoch)
                    && state.Partitions.SetEquals(told.Topics.SelectMany(
                        static one => one.Partitions, static (one, i) => new TopicPartition(one.Topic, i)));
        },
    };

    private static ErrorCode Missing(CoordinatorTerm term, TopicPartition partition) =>
        partition.Partition < term.Image.Topic(partition.Topic)?.Partitions.Count
            ? ErrorCode.None
            : ErrorCode.UnknownTopicOrPartition;

    /// <summary>One invalid partition fails the whole request.</summary>
    private static ErrorCode FlawOf(
        TopicPartition one, List<TopicPartition> all, Func<TopicPartition, ErrorCode> check) =>
        check(one) == ErrorCode.None && all.Exists(other => check(other) != ErrorCode.None)
            ? ErrorCode.OperationNotAttempted
            : check(one);

    private static List<TopicPartition> PartitionsOf(List<AddPartitionsToTxnRequestTopic> topics) =>
        [.. topics.SelectMany(static it => it.Partitions, static (it, i) => new TopicPartition(it.Name, i))];

    private static ErrorCode ErrorIn(List<AddPartitionsToTxnResponseTopicResult> topics, TopicPartition at) =>
        topics.Where(topic => topic.Name == at.Topic)
            .SelectMany(static topic => topic.ResultsByPartition)
            .First(one => one.PartitionIndex == at.Partition).PartitionErrorCode;
}
