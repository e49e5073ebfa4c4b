namespace Testbed.Sim.Plans;

/// <summary>The share of generated plans that reorder events instead of running them in time order.</summary>
public enum OrderShare
{
    /// <summary>Half of the plans, on average.</summary>
    Half = 0,

    /// <summary>All plans run their events in time order.</summary>
    None = 1,

    All = 2,
}
