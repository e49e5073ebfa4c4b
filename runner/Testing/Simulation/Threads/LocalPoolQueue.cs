using System;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// A pool thread puts its new tasks into a queue of its own. If it then waits for one, it races with other
/// threads to run it. A thread without that queue uses the global one, where no such race exists.
/// </summary>
internal static class LocalPoolQueue
{
    [ThreadStatic]
    private static object? _hidden;

    public static void Hide()
    {
        _hidden ??= PrivateFields.PoolQueue.GetValue(null);
        PrivateFields.PoolQueue.SetValue(null, null);
    }

    public static void Restore()
    {
        if (_hidden is not null)
        {
            PrivateFields.PoolQueue.SetValue(null, PrivateFields.PoolQueue.GetValue(null) ?? _hidden);
            _hidden = null;
        }
    }
}
