using System.Runtime.CompilerServices;

namespace Testbed.Foundation;

/// <summary>
/// An awaiter that is allowed in an <see cref="EngineTask"/> method. The method builders require this
/// interface, so awaiting anything else is compile error CS0315.
/// </summary>
public interface IEngineAwaiter : ICriticalNotifyCompletion
{
    /// <summary>
    /// Called by the method builder on suspension. Posts <paramref name="frame"/> to its shard when the
    /// awaited operation completes.
    /// </summary>
    void Park(EngineFrame frame);
}
