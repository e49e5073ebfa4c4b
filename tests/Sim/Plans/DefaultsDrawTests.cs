using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Coordinators;
using Testbed.Sim.Plans;
using Xunit;

namespace Testbed.Tests.Sim;

/// <summary>The default sweep also tests the product with the settings that it ships with.</summary>
public sealed class DefaultsDrawTests
{
    private const int Seeds = 300;

    private static readonly List<Plan> Plans =
        [.. Enumerable.Range(1, Seeds).Select(static seed => PlanDraw.OfSweep((ulong)seed))];

    [Fact]
    public void A_tenth_of_the_seeds_has_three_brokers_with_default_settings_and_usual_knobs()
    {
        var shipped = Plans.Where(static plan => plan.Knobs is null
            && plan.Nodes.Count(static node => node.IsBroker) >= 3
            && plan.Nodes.All(static node => node.Settings.Keys.All(IsOfRacks)));
        Assert.InRange(shipped.Count(), Seeds / 10, Seeds / 5);
    }

    [Fact]
    public void Each_kind_of_coordinator_also_runs_without_syncs()
    {
        var clients = Plans.Where(static plan => !plan.IsSynced(GroupCoordinator.Topic))
            .SelectMany(static plan => plan.Clients)
            .ToList();
        Assert.Contains(clients, static client => client is GroupMemberPlan);
        Assert.Contains(clients, static client => client is TransformerPlan);
        Assert.Contains(clients, static client => client is CarelessTransactorPlan);
        Assert.Contains(clients, static client => client is ShareMemberPlan);
        Assert.Contains(clients, static client => client is StreamsMemberPlan);
    }

    [Fact]
    public void Most_seeds_have_several_nodes() =>
        Assert.InRange(Plans.Count(static plan => plan.Nodes.Count > 1), Seeds * 2 / 3, Seeds * 4 / 5);

    private static bool IsOfRacks(string setting) => setting is "broker.rack" or "replica.selector.class";
}
