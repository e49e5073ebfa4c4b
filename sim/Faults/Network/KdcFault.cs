using System.Collections.Generic;

namespace Testbed.Sim.Faults;

/// <summary>The KDC of Kerberos is slow or dead for a while. Cached tickets stay valid.</summary>
/// <param name="IsDead">True if requests for tickets fail after their delay.</param>
/// <param name="ExtraMs">The upper bound of the random delay of a request.</param>
/// <param name="ForMs">How long the fault lasts.</param>
internal sealed record KdcFault(bool IsDead, long ExtraMs, long ForMs) : Fault
{
    public const string Named = "kdc-fault";

    internal override string Kind => Named;

    internal override IReadOnlyList<int> Nodes => [];

    internal static KdcFault Draw(FaultDraw draw) =>
        new(draw.Random.Chance(1, 2), draw.Random.Between(1, 3_000), draw.Random.Between(500, 4_000));

    internal override void Begin(FaultInjector scene)
    {
        var (troubles, trouble) = (scene.World.Kdc.Troubles, new KdcTrouble(IsDead, ExtraMs));
        troubles.Add(trouble);
        scene.EndAfter(this, ForMs, () => troubles.Remove(trouble));
    }
}
