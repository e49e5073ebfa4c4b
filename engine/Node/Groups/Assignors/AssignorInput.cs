using System.Collections.Generic;

namespace Testbed.Node.Groups;

/// <summary>The input of an assignor: the group's members and their distinct subscriptions.</summary>
public sealed record AssignorInput(
    IReadOnlyList<AssignorMember> Members, IReadOnlyList<IReadOnlyList<GroupTopic>> Subscriptions);
