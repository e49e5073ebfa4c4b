using System.Collections.Generic;
using System.Linq;

namespace Testbed.Models.Groups;

/// <summary>Models how a KIP-848 coordinator computes target assignments and reconciles members.</summary>
internal sealed class ConsumerCoordinator(GroupBounds bounds, ConsumerRules rules)
{
    private readonly BalancedAssignments _sharing = new(bounds.Members, bounds.Partitions);

    /// <summary>Returns the group in its next epoch, once for each balanced target assignment.</summary>
    public IEnumerable<ConsumerContent> Retarget(ConsumerContent content)
    {
        var isForgotten = content.Present.Count == 0 && rules.ResetsEpochWhenEmpty;
        return _sharing.Among(content.Present).Select(target => content with
        {
            Epoch = isForgotten ? 0 : content.Epoch + 1,
            Target = target,
        });
    }

    /// <summary>
    /// Moves a member toward its target assignment. The member stays in its epoch until it has revoked the
    /// partitions outside its target. It then enters the group epoch and gets the target partitions that no
    /// other member owns. If the target has changed meanwhile and requires another revocation, the member
    /// epoch rises by one instead. This fences the member's earlier offset commits.
    /// </summary>
    public ConsumerContent Reconcile(ConsumerContent content, int member, NumberSet held)
    {
        var known = content.Members[member];
        var target = BalancedAssignments.Of(content.Target, member);
        var kept = rules.RevokesUnheard ? default : held;
        if (known.Revoking.Common(kept).Count > 0)
        {
            return content;
        }
        var stays = known.Assigned.Common(target);
        var leaves = known.Assigned.Except(target);
        var hasRevoked = known.Revoking.Count > 0 && !rules.StaysInEpoch;
        var next = leaves.Common(kept).Count > 0
            ? new ConsumerModelMember(known.Epoch + (hasRevoked ? 1 : 0), stays, leaves)
            : new ConsumerModelMember(
                content.Epoch, stays.Union(target.Except(Taken(content, member))), default);
        return next == known ? content : content with { Members = content.Members.SetItem(member, next) };
    }

    /// <summary>Returns the partitions that other members are assigned or have yet to revoke.</summary>
    private NumberSet Taken(ConsumerContent content, int member)
    {
        var taken = default(NumberSet);
        foreach (var other in content.Present.Without(member).All)
        {
            var known = content.Members[other];
            taken = taken.Union(rules.AssignsBeforeRevoked ? known.Assigned : known.Kept);
        }
        return taken;
    }
}
