using System.Linq;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a classic group's generation never decreases while the group exists. The same applies to the
/// group epoch and member epochs of a KIP-848 group.
/// </summary>
internal sealed class GenerationsRise : IGroupPromise
{
    public const string PromiseId = "G3";

    public string Id => PromiseId;

    public string? Judge(in GroupChange change)
    {
        if (change.Before is not { } before)
        {
            return null;
        }
        var after = change.After;
        if (after.Classic?.Generation < before.Classic?.Generation)
        {
            return $"generation {before.Classic.Generation} is followed by {after.Classic.Generation}";
        }
        if (after.Epoch < before.Epoch)
        {
            return $"group epoch {before.Epoch} is followed by {after.Epoch}";
        }
        foreach (var (id, had) in before.Consumers)
        {
            var has = after.Consumers.FirstOrDefault(one => one.Id == id).Has;
            if (has is { MemberEpoch: >= 0 } && has.MemberEpoch < had.MemberEpoch)
            {
                return $"epoch {had.MemberEpoch} of {id} is followed by {has.MemberEpoch}";
            }
        }
        return null;
    }
}
