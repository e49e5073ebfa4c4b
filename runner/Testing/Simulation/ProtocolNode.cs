using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Protocols;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Gives one start of a node its clocks, its messages and its disk. Await its operations in methods that
/// return <see cref="EngineTask"/>. A crash ends those methods at an await, without their finally blocks.
/// </summary>
public sealed class ProtocolNode
{
    private readonly NodeIncarnation _process;

    internal ProtocolNode(NodeIncarnation process) => _process = process;

    public string Name => _process.Machine.Name;

    /// <summary>
    /// The other names from the same call of Start. For a client, all nodes that Start had added before.
    /// </summary>
    public IReadOnlyList<string> Peers => _process.Machine.Peers;

    /// <summary>False once this start of the node has crashed. It is meant for the test's checks.</summary>
    public bool IsRunning => _process.Shard.IsAlive;

    /// <summary>The monotonic clock. It begins at zero with each start, and drifts.</summary>
    public TimeSpan Now => TimeSpan.FromTicks(_process.Shard.Now.Ticks);

    /// <summary>The wall clock. It may be wrong, and may jump in either direction.</summary>
    public DateTimeOffset UtcNow => _process.Machine.ReadWallClock();

    /// <summary>Random numbers that depend only on the run, and differ with each start.</summary>
    public Random Random => field ??= new Random(_process.Shard.Random("node").Below(int.MaxValue));

    /// <summary>The node's files, for a format of your own. A power cut can tear unsynced bytes.</summary>
    public IDisk Disk => _process.Shard.Disks[0];

    /// <summary>Sends a copy of any object. It may arrive late, twice or never.</summary>
    public void Send(string to, object message) => _process.Send(to, message);

    /// <summary>Returns the next message or timer. The message is null after the timeout.</summary>
    public EngineOp<(string From, object? Message)> Receive(TimeSpan? timeout = null) =>
        _process.Receive(timeout);

    /// <summary>Makes <see cref="Receive"/> return this message later, unless the node crashes.</summary>
    public void SetTimer(TimeSpan delay, object message) => _process.SetTimer(delay, message);

    /// <summary>Waits by the node's monotonic clock. Messages that arrive meanwhile are queued.</summary>
    public EngineOp<bool> Delay(TimeSpan time) => _process.Delay(time);

    /// <summary>
    /// Stores a copy of the value under a name. A crash may undo the latest writes that no
    /// <see cref="Sync"/> has covered, but never a part of one.
    /// </summary>
    public void Write(string name, object? value) => _process.Write(name, value);

    /// <summary>Completes when all earlier writes are durable.</summary>
    public EngineTask Sync() => _process.Sync();

    /// <summary>Returns a copy of the last value that was written under the name, or the default.</summary>
    public T? Read<T>(string name) => _process.Read(name) switch
    {
        null => default,
        T value => value,
        var other => throw new InvalidOperationException(
            $"The value \"{name}\" is a {other.GetType().Name}. Read it as that, not as {typeof(T).Name}."),
    };

    /// <summary>Adds a line to the story of a failure, after the node's name.</summary>
    public void Log(string line) => _process.Log(line);
}
