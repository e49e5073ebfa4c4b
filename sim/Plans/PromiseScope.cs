using System.Text.Json.Serialization;

namespace Testbed.Sim.Plans;

/// <summary>Selects the guarantees that a run checks.</summary>
[JsonConverter(typeof(KebabCase<PromiseScope>))]
public enum PromiseScope
{
    /// <summary>
    /// No acknowledged record is lost, and the cluster recovers after all faults end. Faults that damage
    /// disks permanently violate this, which can be used to test the oracles.
    /// </summary>
    All,

    /// <summary>
    /// No client ever receives wrong data. Records may be lost if the plan does more damage than replication
    /// tolerates.
    /// </summary>
    Safety,
}
