using Testbed.Testing.Simulation.Accesses;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>Sees the accesses of one start of a program, and may hold its threads.</summary>
internal interface IThreadWatcher
{
    /// <summary>The time by which the program's clocks are late. It is 0 except in a control run.</summary>
    long ClockLagTicks { get; }

    /// <summary>Called on the fiber just before an access. Returns when the fiber may make it.</summary>
    void OnAccess(Fiber fiber, in MemoryAccess access);

    /// <summary>Called by the process between two turns. Returns true if a hold has ended.</summary>
    bool TryEndHold();
}
