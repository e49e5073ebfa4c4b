namespace Testbed.Foundation;

/// <summary>
/// A callback that a shard (event loop) runs after <see cref="IShard.Post"/> or when a timer fires. The token
/// is a number that the caller chose when it scheduled the callback. One object can thus serve many calls
/// without allocating a closure for each.
/// </summary>
public interface IWork
{
    void Run(long token);
}
