namespace Testbed.Node.Replication;

/// <summary>Is notified when this node gains or loses the leadership of a partition.</summary>
public interface IRoleWatcher
{
    /// <summary>
    /// Called by a partition when this node leads it in a new epoch, stops leading it, or removes it.
    /// </summary>
    void OnRoleChanged(Partition partition);
}
