using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>The result of one attempt to join a group, with the member's identity afterwards.</summary>
internal readonly record struct JoinOutcome(
    ErrorCode Error, GroupMember Member, IReadOnlyList<TopicPartition> Assignment)
{
    public static JoinOutcome Failed(GroupMember member, ErrorCode error) => new(error, member, []);
}
