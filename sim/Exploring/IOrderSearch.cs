namespace Testbed.Sim.Exploring;

/// <summary>
/// A strategy that learns from each run which other event orders to try. <see cref="ExploringQueue"/> calls
/// it before every event, even if there is only one candidate.
/// </summary>
public interface IOrderSearch : IEventChoice
{
    /// <summary>Returned by Choose to end the run, because all continuations have been explored.</summary>
    const int Nothing = -1;

    /// <summary>
    /// Called just before an event runs. The events that it schedules are numbered from
    /// <paramref name="nextNumber"/>.
    /// </summary>
    void OnTaken(in ReadyEvent taken, long nextNumber);

    /// <summary>Called when the running event cancels a waiting event.</summary>
    void OnRemoved(in ReadyEvent removed);

    /// <summary>
    /// Called when the running event reads or changes a node (given by its id) or a connection (given by a
    /// hash).
    /// </summary>
    void OnTouched(ulong thing);
}
