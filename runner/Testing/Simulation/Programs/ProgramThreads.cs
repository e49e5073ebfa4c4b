using System.Collections.Generic;
using System.Threading;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>The threads of one start of a program.</summary>
internal sealed class ProgramThreads
{
    private readonly List<ProgramThread> _all = [];
    private readonly ProgramThread _withoutFiber = new(0, null);

    public IReadOnlyList<ProgramThread> All => _all;

    /// <summary>A task gets the first idle thread of the pool.</summary>
    public ProgramThread Current
    {
        get
        {
            if (Fiber.Current is not { } fiber)
            {
                return _withoutFiber;
            }
            var thread = _all.Find(one => one.Fiber == fiber)
                ?? _all.Find(static one => one is { Body: null, IsAlive: false })
                ?? Add(null);
            thread.Fiber = fiber;
            return thread;
        }
    }

    public ProgramThread Add(ParameterizedThreadStart? body)
    {
        _all.Add(new ProgramThread(_all.Count + 1, body));
        return _all[^1];
    }
}
