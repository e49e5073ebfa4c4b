using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Node.Coordinators;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Groups;

/// <summary>Handles ListGroups, versions 0 to 5, which lists the groups that this node coordinates.</summary>
internal sealed class ListGroupsHandler(GroupCoordinator coordinator) : GroupHandler<ListGroupsRequest>
{
    protected override void Handle(Exchange exchange, ListGroupsRequest request, DeferredResponse later)
    {
        var response = new ListGroupsResponse
        {
            ErrorCode = coordinator.IsLoading ? ErrorCode.CoordinatorLoadInProgress : ErrorCode.None,
        };
        var states = request.StatesFilter.ToHashSet(StringComparer.OrdinalIgnoreCase);
        var types = request.TypesFilter.ToHashSet(StringComparer.OrdinalIgnoreCase);
        var seesAll = exchange.Access.Covers(AclResource.Cluster);
        foreach (var group in coordinator.Loaded.SelectMany(static one => one.Groups.All))
        {
            if (Matches(states, group.Members.StateName)
                && Matches(types, group.Members.GroupType)
                && (seesAll || exchange.Access.Covers(AclResource.Group, group.Id)))
            {
                response.Groups.Add(Describe(group));
            }
        }
        later.Respond(response);
    }

    private static ListGroupsResponseListedGroup Describe(Group group) => new()
    {
        GroupId = group.Id,
        ProtocolType = group.Members.ProtocolType,
        GroupState = group.Members.StateName,
        GroupType = group.Members.GroupType,
    };

    /// <summary>Whether the value matches the filter. An empty filter matches every value.</summary>
    private static bool Matches(HashSet<string> filter, string value) =>
        filter.Count == 0 || filter.Contains(value);
}
