using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;

namespace Testbed.Sim.Plans;

/// <summary>Lets the nodes and most clients of a secure plan use Kerberos, and disturbs the KDC.</summary>
internal static class KerberosDraw
{
    private const int FirstId = 1_050_001;
    private const LoginMechanism Kerberos = LoginMechanism.Kerberos;

    public static Plan AddTo(Plan plan, Prng random)
    {
        if (plan.Security is not { } security)
        {
            return plan;
        }
        var draw = new FaultDraw(random, [], [], [], plan.DurationMs);
        var faults = Enumerable.Range(FirstId, plan.Faults is [] ? 0 : (int)random.Between(1, 3))
            .Select(id => KdcFault.Draw(draw) with { Id = id, AtMs = random.Below(plan.DurationMs) });
        var clients = plan.Clients.Select(
            it => it is TenantPlan one && random.Chance(1, 2) ? one with { Mechanism = Kerberos } : it);
        return plan with
        {
            Security = security with { Mechanism = Kerberos },
            Clients = [.. clients],
            Faults = [.. plan.Faults.Concat(faults).OrderBy(static fault => fault.AtMs)],
        };
    }
}
