using System.Diagnostics.CodeAnalysis;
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

/// <summary>A helper for the implementations of <see cref="IEngineAwaiter"/>.</summary>
internal static class EngineAwaiting
{
    /// <summary>
    /// Rejects a delegate continuation, as used by `async Task` methods, because it would run outside the
    /// shard's queue.
    /// </summary>
    [DoesNotReturn]
    public static void Refuse() =>
        throw new InvariantException("await engine operations only in an async EngineTask method");
}
