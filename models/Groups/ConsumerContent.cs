using System.Collections.Immutable;

namespace Testbed.Models.Groups;

/// <summary>The group state that results from replaying the coordinator's log up to some record.</summary>
/// <param name="Epoch">
/// The group epoch. Each join or leave raises it and sets a new target assignment.
/// </param>
/// <param name="Target">The target assignment, as a member number for each partition.</param>
/// <param name="Members">The members, indexed by member number.</param>
public sealed record ConsumerContent(
    int Epoch, ImmutableArray<int> Target, ImmutableArray<ConsumerMember> Members)
{
    internal NumberSet Present
    {
        get
        {
            var present = default(NumberSet);
            for (var member = 0; member < Members.Length; member++)
            {
                present = Members[member].Epoch > 0 ? present.With(member) : present;
            }
            return present;
        }
    }
}
