using System.Text.Json.Serialization;

namespace Testbed.Sim.Plans;

/// <summary>
/// How the faults of a plan are chosen. No mode is best for all bugs, so a sweep uses several.
/// </summary>
[JsonConverter(typeof(KebabCase<SearchMode>))]
public enum SearchMode
{
    /// <summary>All kinds of faults, with the same weights in every run.</summary>
    Fixed,

    /// <summary>
    /// A random subset of kinds with random weights for each run (Groce et al., "Swarm Testing", 2012).
    /// </summary>
    Swarm,

    /// <summary>Favours faults that delay a message and inject a second fault around its delivery.</summary>
    Edge,

    /// <summary>
    /// Adds bit rot, misdirected writes, ignored syncs and wiped disks. A replica cannot survive these, so
    /// only safety is checked.
    /// </summary>
    Damage,
}
