using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Runner;

/// <summary>Lists the names of all config resources of one type.</summary>
internal sealed class EntityNames(ClientSession session)
{
    /// <summary>
    /// Returns the names in ordinal order. Brokers are ordered by id and followed by the broker defaults.
    /// </summary>
    public Task<IReadOnlyList<string>> List(ConfigResource kind, CancellationToken cancel) => kind switch
    {
        ConfigResource.Topic => Topics(cancel),
        ConfigResource.Broker => Brokers(cancel),
        ConfigResource.Group => Groups(cancel),
        _ => session.Ask(admin => admin.ListConfigResources(kind, ClientSession.PatienceMs), cancel),
    };

    private async Task<IReadOnlyList<string>> Topics(CancellationToken cancel)
    {
        var topics = await session.Ask(admin => admin.ListTopics(ClientSession.PatienceMs), cancel);
        return [.. topics.Select(topic => topic.Name)];
    }

    private async Task<IReadOnlyList<string>> Brokers(CancellationToken cancel)
    {
        var cluster = await session.Ask(admin => admin.DescribeCluster(ClientSession.PatienceMs), cancel);
        return [.. cluster.Brokers.Select(broker => $"{broker.Id}"), ConfigEntity.BrokerDefaults.Name!];
    }

    /// <summary>Lists the groups that have members, offsets or settings.</summary>
    private async Task<IReadOnlyList<string>> Groups(CancellationToken cancel)
    {
        var groups = await session.Ask(
            async admin => OrNone(await admin.ListGroups(ClientSession.PatienceMs)), cancel);
        var named = await session.Ask(GroupsWithSettings, cancel);
        return [.. groups.Select(group => group.Id).Union(named).Order(StringComparer.Ordinal)];
    }

    private static async EngineTask<AdminResult<IReadOnlyList<string>>> GroupsWithSettings(Admin admin) =>
        OrNone(await admin.ListConfigResources(ConfigResource.Group, ClientSession.PatienceMs));

    /// <summary>Treats UNSUPPORTED_VERSION as an empty list.</summary>
    private static AdminResult<IReadOnlyList<T>> OrNone<T>(AdminResult<IReadOnlyList<T>> listed) =>
        listed.Error == ErrorCode.UnsupportedVersion ? new(ErrorCode.None, null, []) : listed;
}
