using System.Diagnostics.CodeAnalysis;

namespace Testbed.Foundation;

/// <summary>A helper for the implementations of <see cref="IEngineAwaiter"/>.</summary>
internal static class EngineAwaiting
{
    /// <summary>
    /// Rejects a delegate continuation, as used by `async Task` methods, because it would run outside the
    /// shard's queue.
    /// </summary>
    [DoesNotReturn]
    public static void Refuse() =>
        throw new InvariantException("an engine operation is awaited only in an EngineTask method");
}
