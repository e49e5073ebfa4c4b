using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks promise Q3 for tenants: a throttled fetch keeps its session (KAFKA-6946), and a muted connection
/// is served again. Ordinary clients get quotas too, and their histories show that no result changes.
/// </summary>
internal sealed class ThrottlingOnlyDelays(World world, Plan plan, AccessVersions versions)
{
    public const string PromiseId = "Q3";

    /// <summary>Call when the broker does not know the session of a throttled fetch any more.</summary>
    public void OnSessionLost(TenantCall throttled)
    {
        var all = versions.Since(throttled.Broker, throttled.SentAt);
        if (all[0].Incarnation == all[^1].Incarnation && !plan.MayEvictSessions)
        {
            Fail(throttled, "lost its fetch session");
        }
    }

    /// <summary>Call when the request after a throttled one times out, long after the muting.</summary>
    public void OnNoResponse(TenantCall throttled)
    {
        if (plan.Faults.All(fault => new Instant(0).PlusMs(fault.AtMs) > world.Now))
        {
            Fail(throttled, "got no further response on that connection, although no fault has begun");
        }
    }

    private void Fail(TenantCall call, string words) => world.Fail(
        new BrokenPromise(PromiseId, $"client {call.Tenant.Id} was throttled and {words}"), call.Broker);
}
