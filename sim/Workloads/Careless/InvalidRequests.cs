using System;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim.Oracles;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>Sends requests that every broker must refuse in the same way, whatever its state.</summary>
internal sealed class InvalidRequests(CarelessClient client)
{
    private const ErrorCode Invalid = ErrorCode.InvalidRequest;

    public EngineTask Send() => client.OneOf<Func<EngineTask>>(
        () => Expect<FindCoordinatorResponse>(
            new FindCoordinatorRequest { KeyType = client.OneOf<sbyte>(2, 3), CoordinatorKeys = ["key"] },
            client.Version(4, 6),
            static it => it.Coordinators is [{ ErrorCode: Invalid, Key: "key", NodeId: -1, Port: -1 }]),
        () => Expect<HeartbeatResponse>(
            new HeartbeatRequest(),
            client.Version(0, 4),
            static it => it.ErrorCode == ErrorCode.InvalidGroupId),
        () => Expect<ConsumerGroupHeartbeatResponse>(
            new ConsumerGroupHeartbeatRequest { MemberId = "member", MemberEpoch = 1 },
            client.Version(0, 1),
            static it =>
                it is { ErrorCode: Invalid or ErrorCode.UnsupportedVersion, ErrorMessage: not null }),
        () => Expect<OffsetFetchResponse>(
            new OffsetFetchRequest(), client.Version(8, 10), static it => it.Groups is []),
        () => Expect<InitProducerIdResponse>(
            client.OneOf<InitProducerIdRequest>(
                new() { TransactionalId = "" }, new() { TransactionalId = null, ProducerId = 0 }),
            client.Version(3, 5),
            static it => it is { ErrorCode: Invalid, ProducerId: -1 }),
        () => Expect<EndTxnResponse>(
            new EndTxnRequest(), client.Version(0, 5), static it => it.ErrorCode == Invalid),
        () => DescribeProducers("no such name", ErrorCode.InvalidTopicException),
        () => DescribeProducers("no-such-topic", ErrorCode.UnknownTopicOrPartition))();

    private EngineTask DescribeProducers(string topic, ErrorCode error) => Expect<DescribeProducersResponse>(
        new DescribeProducersRequest { Topics = [new() { Name = topic, PartitionIndexes = [0] }] },
        version: 0,
        it => it.Topics[0].Partitions[0].ErrorCode == error);

    private async EngineTask Expect<TResponse>(IRequest request, short version, Func<TResponse, bool> isRight)
        where TResponse : class, IResponse<TResponse>
    {
        if (await client.Groups.Ask<TResponse>(request, version) is { } told && !isRight(told))
        {
            var words = $"an invalid {request.ApiKey} request of version {version} gets a wrong response";
            client.Context.Check(new BrokenPromise(ModelGroup.Contract, words));
        }
    }
}
