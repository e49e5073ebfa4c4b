using System.Collections.Generic;
using System.Linq;
using System.Threading;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// Knows which locks of rewritten code are held by waiting fibers. A fiber that needs one then waits in
/// virtual time at once, and in the order of arrival, so that a loop around a lock starves nobody.
/// </summary>
internal sealed class FiberLocks
{
    private const int NotedMax = 8;

    private readonly List<(Fiber Fiber, object Lock)> _held = [];
    private readonly List<(Fiber Fiber, object Lock)> _wanted = [];

    /// <summary>Called on the fiber before it tries to enter the lock.</summary>
    public static void Note(Fiber fiber, object gate)
    {
        if (fiber.Locks.Count >= NotedMax)
        {
            fiber.Locks.RemoveAll(static one => !IsEntered(one));
        }
        if (fiber.Locks is not [.., var last] || last != gate)
        {
            fiber.Locks.Add(gate);
        }
    }

    /// <summary>Called on the fiber. Returns when no other fiber holds the lock or is before it.</summary>
    public void AwaitTurn(Fiber fiber, object gate)
    {
        if (_held.Count + _wanted.Count > 0 && !IsEntered(gate) && !IsFree(fiber, gate))
        {
            _wanted.Add((fiber, gate));
            try
            {
                fiber.Process.WaitUntil(() => IsFree(fiber, gate));
            }
            finally
            {
                _wanted.RemoveAll(one => one.Fiber == fiber);
            }
        }
    }

    /// <summary>Called on the fiber. Returns at its next turn.</summary>
    public void YieldHolding(Fiber fiber)
    {
        _held.AddRange(fiber.Locks.FindAll(IsEntered).ConvertAll(gate => (fiber, gate)));
        fiber.Yield();
        _held.RemoveAll(one => one.Fiber == fiber);
    }

    public bool IsHolder(Fiber fiber) => _held.Exists(one => one.Fiber == fiber);

    /// <summary>Whether a waiting fiber has the lock that this fiber has last tried to enter.</summary>
    public bool IsBlocked(Fiber fiber) =>
        fiber.Locks is [.., var gate] && _held.Exists(one => one.Lock == gate);

    /// <summary>Returns a running process whose threads wait for each other's locks, or null.</summary>
    public ServiceProcess? Deadlocked() =>
        _wanted.Find(one => one.Fiber.Process.IsAlive && WaitsForItself(one.Fiber)).Fiber?.Process;

    public static bool IsEntered(object gate) =>
        gate is Lock { IsHeldByCurrentThread: true } || Monitor.IsEntered(gate);

    private bool WaitsForItself(Fiber first)
    {
        var fiber = first;
        for (var count = 0; count < _wanted.Count && fiber is not null; count++)
        {
            var gate = _wanted.Find(one => one.Fiber == fiber).Lock;
            fiber = _held.Find(one => one.Lock == gate).Fiber;
            if (fiber == first)
            {
                return true;
            }
        }
        return false;
    }

    private bool IsFree(Fiber fiber, object gate) => !_held.Exists(one => one.Lock == gate)
        && !_wanted.TakeWhile(one => one.Fiber != fiber)
            .Any(one => one.Lock == gate && one.Fiber.Process == fiber.Process);
}
