using System;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Transactions;

/// <summary>An open transaction keeps an offset without a topic id after its topic is deleted.</summary>
public sealed class DeletedTopicOffsetTests
{
    private const string Id = "tx";

    private readonly NodeBench _bench = new(1);

    [Fact]
    public void A_fetch_of_all_offsets_does_not_list_the_topic()
    {
        _bench.CreateTopic(_bench.Connect(), "t");
        _bench.CreateTopic(_bench.Connect(), "kept");
        Assert.Equal(ErrorCode.None, _bench.Commit("kept"));
        var expiring = new OffsetCommitRequest
        {
            GroupId = "g", RetentionTimeMs = 1_000_000,    // its record has no room for a topic id
            Topics = [new() { Name = "t", Partitions = [new() { CommittedOffset = 1 }] }],
        };
        Ask<OffsetCommitResponse>(expiring, 4, static it => it.Topics[0].Partitions[0].ErrorCode);
        _bench.Restart();
        Ask<FindCoordinatorResponse>(new FindCoordinatorRequest { Key = Id, KeyType = 1 }, 3, null);
        var init = new InitProducerIdRequest { TransactionalId = Id, TransactionTimeoutMs = 60_000 };
        var producer = Ask<InitProducerIdResponse>(init, 2, static it => it.ErrorCode);
        var commit = new TxnOffsetCommitRequest
        {
            TransactionalId = Id, GroupId = "g",
            ProducerId = producer.ProducerId, ProducerEpoch = producer.ProducerEpoch,
            Topics = [new() { Name = "t", Partitions = [new() { CommittedOffset = 1 }] }],
        };
        Ask<TxnOffsetCommitResponse>(commit, 5, static it => it.Topics[0].Partitions[0].ErrorCode);
        Ask<DeleteTopicsResponse>(NodeBench.Deletion("t"), 6, static it => it.Responses[0].ErrorCode);

        var all = new OffsetFetchRequest { Groups = [new() { GroupId = "g", Topics = null }] };
        var fetched = Ask<OffsetFetchResponse>(all, 9, static it => it.Groups[0].ErrorCode);

        Assert.Equal("kept", Assert.Single(fetched.Groups[0].Topics).Name);
    }

    /// <summary>Also lets the coordinators finish their work.</summary>
    private T Ask<T>(IRequest request, short version, Func<T, ErrorCode>? errorOf)
        where T : class, IResponse<T>
    {
        var response = _bench.Ask<T>(_bench.Connect(), request, version);
        Assert.Equal(ErrorCode.None, errorOf?.Invoke(response) ?? ErrorCode.None);
        _bench.RunForMs(2_000);
        return response;
    }
}
