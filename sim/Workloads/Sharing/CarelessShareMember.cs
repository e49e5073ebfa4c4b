using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// A member of a share group that loses responses, sends wrong epochs and invalid requests, and vanishes. It
/// fetches regardless of its assignment, which the protocol allows.
/// </summary>
internal sealed class CarelessShareMember(ShareClient client)
{
    private readonly CoordinatorLink _link = new(client.Cluster, client.Plan.Group);
    private string _id = "";
    private int _epoch;

    public async EngineTask Run()
    {
        while (client.IsWorkTime)
        {
            if (!client.IsBreak)
            {
                await Live();
            }

            await client.Pause();
        }

        client.Cluster.Close();
    }

    private async EngineTask Live()
    {
        (_id, _epoch) = (_id is "" || client.Random.Chance(2, 3) ? $"{client.Random.NextUuid()}" : _id, 0);
        var connections = new ClusterClient(client.Context.Shard, client.Cluster.Options);
        var session = new CarelessShareSession(client, connections, _id);
        while (client.IsWorkTime && !client.IsBreak && !client.Slips(2))
        {
            await (client.Random.Chance(2, 5) ? Heartbeat() : session.Step());
            await client.Pause();
        }

        if (client.Random.Chance(3, 4))
        {
            _epoch = -1;
            await Heartbeat();
        }

        if (client.IsBreak && client.Random.Chance(1, 2))
        {
            await client.Context.Shard.Delay(client.Random.Between(1, 1_500));
            await session.Step();    // acknowledges records from before a reset
        }

        connections.Close();
    }

    private async EngineTask Heartbeat()
    {
        var request = new ShareGroupHeartbeatRequest
        {
            GroupId = client.Slips(3) ? "" : client.Plan.Group,
            MemberId = client.Slips(3) ? client.OneOf("", "stranger") : _id,
            MemberEpoch = client.Slips() ? client.OneOf(0, -2, _epoch - 1, _epoch - 2, _epoch + 1) : _epoch,
            RackId = client.Slips() ? client.OneOf("", "a", "b") : null,
            SubscribedTopicNames = (_epoch == 0) == client.Slips() ? null
                : client.Slips() ? []
                : [client.AnyTopic(), client.AnyTopic()],
        };
        var response =
            await client.Ask<ShareGroupHeartbeatResponse>(_link, request, static it => it.ErrorCode);
        _epoch = response is null || response.ErrorCode.IsRetriable() || client.Slips() ? _epoch
            : response.ErrorCode == ErrorCode.None ? int.Max(0, response.MemberEpoch)
            : 0;
    }
}
