using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>Draws a ListGroups request with the filters that its version has.</summary>
internal static class GroupFilters
{
    private const string States =
        "stable Empty PreparingRebalance CompletingRebalance ASSIGNING Reconciling NotReady Dead unknown";

    private const string Types = "Classic consumer share STREAMS unknown";

    public static ListGroupsRequest Draw(Prng random, short version)
    {
        var (states, types) = (version >= 4 ? random.Below(3) : 0, version >= 5 ? random.Below(3) : 0);
        return new()
        {
            StatesFilter = [.. States.Split(' ').Where(_ => random.Chance(states, 3))],
            TypesFilter = [.. Types.Split(' ').Where(_ => random.Chance(types, 3))],
        };
    }
}
