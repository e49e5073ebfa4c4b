namespace Testbed.Foundation;

/// <summary>
/// A work item that a shard runs after a post or a timer. A reusable object plus a token avoids allocating a
/// closure per call.
/// </summary>
public interface IWork
{
    void Run(long token);
}
