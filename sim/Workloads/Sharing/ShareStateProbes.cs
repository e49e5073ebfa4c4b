using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Shares;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Sends the requests of leaders and group coordinators to a share coordinator, with any epochs and ranges.
/// It uses a group id of its own.
/// </summary>
internal sealed class ShareStateProbes(ShareClient client)
{
    private const sbyte KeyType = 2;
    private readonly Prng _random = client.Random;
    private int _step;    // epochs and offsets rise with it

    public async EngineTask Step()
    {
        var group = client.Slips(2) ? "" : $"{client.Plan.Group}-probed";
        var topic = client.IdOf(client.Slips() ? client.AnyTopic() : client.Plan.Topic);
        var index = client.Slips() ? client.OneOf(-1, 1, 9) : 0;
        var key = client.Slips(3) ? "no:key" : $"{new ShareKey(group, topic, index)}";
        var link = new CoordinatorLink(client.Cluster, key, KeyType);
        await ((_step++ == 0 ? 0 : _random.Below(12)) switch
        {
            0 or 1 => Send<InitializeShareGroupStateResponse>(link, new InitializeShareGroupStateRequest
            {
                GroupId = group,
                Topics = [new() { TopicId = topic, Partitions = [Initial(index)] }],
            }),
            2 or 3 => Send<ReadShareGroupStateResponse>(link, new ReadShareGroupStateRequest
            {
                GroupId = group,
                Topics = [new() { TopicId = topic, Partitions = [Fencing(index)] }],
            }),
            4 => Send<ReadShareGroupStateSummaryResponse>(link, new ReadShareGroupStateSummaryRequest
            {
                GroupId = group,
                Topics = [new() { TopicId = topic, Partitions = [new() { Partition = index }] }],
            }),
            5 => Send<DeleteShareGroupStateResponse>(link, new DeleteShareGroupStateRequest
            {
                GroupId = group,
                Topics = [new() { TopicId = topic, Partitions = [new() { Partition = index }] }],
            }),
            _ => Send<WriteShareGroupStateResponse>(link, new WriteShareGroupStateRequest
            {
                GroupId = group,
                Topics = [new() { TopicId = topic, Partitions = [Change(index)] }],
            }),
        });
    }

    private int Epoch => client.Slips() ? -1 : (_step / 4) + _random.Below(2);

    private long AnyOffset => client.Slips() ? -1 : (_step / 2) + _random.Below(5);

    private InitializeShareGroupStateRequestPartitionData Initial(int index) =>
        new() { Partition = index, StateEpoch = Epoch, StartOffset = AnyOffset };

    private ReadShareGroupStateRequestPartitionData Fencing(int index) =>
        new() { Partition = index, LeaderEpoch = Epoch };

    private WriteShareGroupStateRequestPartitionData Change(int index) => new()
    {
        Partition = index,
        StateEpoch = Epoch,
        LeaderEpoch = Epoch,
        StartOffset = AnyOffset,
        DeliveryCompleteCount = _random.Below(4),
        StateBatches = [Batch(), Batch()],
    };

    private WriteShareGroupStateRequestStateBatch Batch() => new()
    {
        FirstOffset = AnyOffset,
        LastOffset = AnyOffset + 4,
        DeliveryState = client.OneOf<sbyte>(0, 0, 1, 2, 4),
        DeliveryCount = (short)_random.Below(4),
    };

    private async EngineTask Send<TResponse>(CoordinatorLink link, IRequest request)
        where TResponse : class, IResponse<TResponse> =>
        await client.Ask<TResponse>(link, request, static _ => ErrorCode.None);
}
