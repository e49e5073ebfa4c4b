namespace Testbed.Log;

/// <summary>
/// Notified when a log completes a write or goes offline. Called on the log's shard, never from within a call
/// to the log.
/// </summary>
public interface ILogListener
{
    /// <summary>
    /// Called after a write of <paramref name="addedBytes"/> bytes has advanced
    /// <see cref="PartitionLog.WrittenEnd"/>.
    /// </summary>
    void OnWritten(PartitionLog log, long addedBytes);

    /// <summary>Called when the log goes offline. It stays offline until the node restarts.</summary>
    void OnOffline(PartitionLog log);
}
