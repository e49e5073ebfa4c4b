namespace Testbed.Log;

/// <summary>
/// Notified when a log directory fails. Called on the directory's shard after its logs have gone offline.
/// </summary>
public interface ILogDirectoryListener
{
    void OnFailed(LogDirectory directory);
}
