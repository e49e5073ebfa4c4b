using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Testing;

/// <summary>
/// The groups of the brokers that answer. The admin client's list fails as a whole while one broker is dead
/// or frozen, which is usual in a test.
/// </summary>
/// <param name="Groups">The groups, sorted by id.</param>
/// <param name="Silent">The brokers whose groups may be missing.</param>
internal sealed record ServedGroups(List<GroupListing> Groups, List<int> Silent)
{
    public static async EngineTask<ServedGroups> List(
        ClusterClient cluster, BrokerSet brokers, long timeoutMs)
    {
        var (groups, silent) = (new List<GroupListing>(), new List<int>());
        await cluster.Refresh(cluster.Shard.Now.PlusMs(timeoutMs));
        foreach (var broker in brokers.All)
        {
            var response = broker.IsServing ? await Ask(cluster, new NodeId(broker.Id), timeoutMs) : null;
            if (response is not { ErrorCode: ErrorCode.None })
            {
                silent.Add(broker.Id);
                continue;
            }
            groups.AddRange(response.Groups.Select(
                static it => new GroupListing(it.GroupId, it.ProtocolType, it.GroupState, it.GroupType)));
        }
        return new([.. groups.OrderBy(static it => it.Id, StringComparer.Ordinal)], silent);
    }

    private static async EngineTask<ListGroupsResponse?> Ask(ClusterClient cluster, NodeId broker, long ms) =>
        (await cluster.Send<ListGroupsResponse>(broker, new ListGroupsRequest(), new RequestOptions(ms)))
            .Response;
}
