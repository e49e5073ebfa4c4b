namespace Testbed.Sim.Exploring;

/// <summary>Defines the pairs of events that no exploration strategy may reorder.</summary>
internal static class EventOrder
{
    /// <summary>
    /// Returns true for two posts of one shard, two timers of one shard, events that share a work object, and
    /// two actions of the simulator. All other pairs may be swapped: completions on different disks or files,
    /// arrivals on different connections, or a crash and any of these.
    /// </summary>
    public static bool IsKept(in SimEvent one, in SimEvent other) =>
        ReferenceEquals(one.Work, other.Work)
        || (one.Kind == other.Kind
            && one.Kind is SimEventKind.World or SimEventKind.Post or SimEventKind.Timer
            && ReferenceEquals(one.Shard, other.Shard));
}
