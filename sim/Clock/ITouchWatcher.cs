namespace Testbed.Sim;

/// <summary>
/// Called by the simulator when the running event reads or changes a node or connection outside its own
/// shard. Swapping two events that touch nothing in common does not change the run.
/// </summary>
internal interface ITouchWatcher
{
    /// <param name="thing">The id of the node, or the hash that identifies the connection.</param>
    void OnTouched(ulong thing);
}
