using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Coordinators;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that ListGroups shows exactly the groups of a broker that pass the filters, of any type. The models
/// of the groups check their states.
/// </summary>
internal static class ExpectedListing
{
    /// <summary>Call at the response, which comes in the step of its request.</summary>
    public static string? Problem(
        SimShard shard, List<GroupPartition> loaded, ListGroupsRequest request, ListGroupsResponse told)
    {
        if (CoordinatorTerm.IsLoading(shard, GroupCoordinator.Topic, loaded.Count) is { } isLoading
            && told.ErrorCode != (isLoading ? ErrorCode.CoordinatorLoadInProgress : ErrorCode.None))
        {
            return $"ListGroups gets {told.ErrorCode} with {loaded.Count} loaded partitions";
        }
        var wanted = string.Concat(
            from host in loaded
            from live in host.Groups.All
            let type = TypeOf(live.Members)
            where Passes(request.TypesFilter, type) && Passes(request.StatesFilter, live.Members.StateName)
            let protocol = live.Members is ClassicMembers classic ? classic.Group.ProtocolType ?? "" : type
            orderby host.Partition.Name.Partition
            select (live.Id, type, live.Members.StateName, protocol));
        var found = string.Concat(
            told.Groups.Select(static it => (it.GroupId, it.GroupType, it.GroupState, it.ProtocolType)));
        return wanted == found ? null : $"ListGroups should show [{wanted}], not [{found}]";
    }

    private static string TypeOf(IGroupMembers members) => members switch
    {
        ConsumerMembers => "consumer",
        ShareMembers => "share",
        StreamsMembers => "streams",
        _ => "classic",
    };

    private static bool Passes(List<string> filter, string value) =>
        filter is [] || filter.Contains(value, StringComparer.OrdinalIgnoreCase);
}
