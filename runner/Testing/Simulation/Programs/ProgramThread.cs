using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Threading;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// A thread as a program sees it. The program holds a real Thread object that never starts, and fibers do
/// the work. Which real thread runs a fiber is chance, so nothing of that one may show.
/// </summary>
internal sealed class ProgramThread(int id, ParameterizedThreadStart? body)
{
    private static readonly ConditionalWeakTable<Thread, ProgramThread> ByHandle = [];

    private readonly Dictionary<(object Owner, int Position), object?> _slots = [];

    public int Id => id;

    /// <summary>Null for a thread of the pool.</summary>
    public ParameterizedThreadStart? Body => body;

    public Thread Handle
    {
        get
        {
            if (field is null)
            {
                ByHandle.Add(field = new Thread(static () => { }) { IsBackground = body is null }, this);
            }
            return field;
        }
    }

    /// <summary>The fiber that runs on this thread or last did; null before the start.</summary>
    public Fiber? Fiber { get; set; }

    public bool IsAlive => Fiber is { HasEnded: false };

    public static ProgramThread? Of(Thread handle) => ByHandle.TryGetValue(handle, out var one) ? one : null;

    /// <summary>The place of a ThreadStatic field or of a ThreadLocal's value.</summary>
    public ref object? Slot(object owner, int position = 0) =>
        ref CollectionsMarshal.GetValueRefOrAddDefault(_slots, (owner, position), out _);
}
