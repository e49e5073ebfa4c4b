using Testbed.Foundation;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Oracles;

/// <summary>A login or a request of a tenant, whose result has just arrived.</summary>
/// <param name="Tenant">The sender.</param>
/// <param name="Broker">The receiver.</param>
/// <param name="SentAt">A simulation time before which the broker cannot have seen the call.</param>
internal sealed record TenantCall(TenantPlan Tenant, NodeId Broker, Instant SentAt);
