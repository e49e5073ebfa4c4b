using System;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Node.Shares;
using Testbed.Wire;

namespace Testbed.Node.Coordinators;

/// <summary>Runs an operator's change of a share group, which must be empty throughout.</summary>
internal sealed class ShareAdministration(IShard shard, GroupCoordinator groups, ShareStateClient client)
{
    private const int PollMs = 20;

    /// <summary>Waits for the group's running operation first, if it has one.</summary>
    public async EngineTask<ShareError> Run(
        string id, bool mayCreate, Func<ShareGroupWork, EngineTask<ShareError>> change)
    {
        for (var until = shard.Now.PlusMs(client.TimeoutMs); shard.Now < until; await shard.Delay(PollMs))
        {
            if (groups.FindNamedToChange(id, out var error) is not { } found)
            {
                return new(error);
            }
            if (found.Groups.FindShare(id, mayCreate) is not { } members)
            {
                return new(ErrorCode.GroupIdNotFound, ShareMembers.Missing(id, found.Groups.Find(id)));
            }
            if (members.Count > 0)
            {
                return new(ErrorCode.NonEmptyGroup, "the group has members; stop its consumers first");
            }
            if (members.Work == ShareStateWork.None)
            {
                members.Work = ShareStateWork.Administering;
                var outcome = await change(new ShareGroupWork(found, members, client));
                members.Work = ShareStateWork.None;
                return outcome;
            }
        }
        return new(ErrorCode.CoordinatorNotAvailable, "an earlier change of the group still runs; try again");
    }
}
