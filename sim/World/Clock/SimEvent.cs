using System;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// An entry of the simulator's event queue. An event with a <paramref name="Shard"/> is dropped when that
/// shard crashes. An event without a shard belongs to the simulator and survives every crash.
/// </summary>
public readonly record struct SimEvent(SimShard? Shard, IWork Work, long Token, SimEventKind Kind);

/// <summary>The source of an event.</summary>
public enum SimEventKind
{
    /// <summary>An action of the simulator itself, such as the start or end of a fault.</summary>
    World = 0,

    /// <summary>A node starts.</summary>
    Boot = 1,

    /// <summary>Work a shard has posted to itself.</summary>
    Post = 2,

    Timer = 3,
    Network = 4,
    Disk = 5,
}

/// <summary>
/// The names of event kinds in trace lines. The leading dot distinguishes them from trace events that nodes
/// emit.
/// </summary>
internal static class SimEventNames
{
    public static string Of(SimEventKind kind)
    {
        switch (kind)
        {
            case SimEventKind.World:
                return ".world";
            case SimEventKind.Boot:
                return ".boot";
            case SimEventKind.Post:
                return ".post";
            case SimEventKind.Timer:
                return ".timer";
            case SimEventKind.Network:
                return ".network";
            case SimEventKind.Disk:
                return ".disk";
            default:
                throw new InvariantException($"no such kind of event: {(int)kind}");
        }
    }
}

/// <summary>
/// Wraps a closure as a unit of work. For the few events that the code driving a simulation schedules.
/// </summary>
internal sealed class ClosureWork(Action action) : IWork
{
    public void Run(long token) => action();
}
