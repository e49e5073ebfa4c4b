using Testbed.Sim.Plans;

namespace Testbed.Sim.Oracles;

/// <summary>Attaches the oracles for logins, ACLs and quotas to the run of a plan with security.</summary>
internal sealed class AccessOracles
{
    public AccessOracles(World world, Plan plan)
    {
        Logins = new LoginsAreChecked(world, plan, Versions);
        Acls = new AclsDecide(world, plan, Versions);
        Quotas = new QuotasHold(world, plan, Versions);
        Delays = new ThrottlingOnlyDelays(world, plan, Versions);
        foreach (var oracle in new IOracle[] { Logins, Acls, new NodesAreNotThrottled(), Quotas })
        {
            world.Trace.AddOracle(oracle);
        }
    }

    public AccessVersions Versions { get; } = new();

    public LoginsAreChecked Logins { get; }

    public AclsDecide Acls { get; }

    public QuotasHold Quotas { get; }

    public ThrottlingOnlyDelays Delays { get; }
}
