namespace Testbed.Node.Replication;

/// <summary>Requests ISR changes from the controller for the partitions that this node leads.</summary>
public interface IIsrKeeper
{
    /// <summary>
    /// Called by a partition when a replica outside the ISR fetches, to check whether the replica can join.
    /// </summary>
    void OnFetchedFromOutside(Partition partition);
}
