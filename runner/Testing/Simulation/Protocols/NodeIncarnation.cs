using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Protocols;

/// <summary>One start of a protocol's node. It queues the node's messages, and reports its steps.</summary>
/// <remarks>
/// A crash at a send or a write cannot stop the node's code before its next await. That code then has no
/// effect, which looks as if the crash had come at the await and had caught the later messages in a buffer.
/// </remarks>
internal sealed class NodeIncarnation(NodeMachine machine, SimShard shard) : IWork
{
    private const string Timeout = "a timeout";
    private const string Delayed = "a delay";

    // Otherwise a loop that waits for the rest of a millisecond, rounded down, would stop the clock.
    private const long TimerTicksMin = Instant.TicksPerMs / 10;

    private readonly Queue<Letter> _letters = new();
    private readonly Dictionary<string, object> _received = [];    // the last message of each type
    private readonly ValueFile _values = new(shard, machine.Written);
    private readonly ProtocolRun _run = machine.Run;
    private EngineOp<(string, object?)>? _receiver;
    private TimerId _timeout;

    public NodeMachine Machine => machine;

    public SimShard Shard => shard;

    /// <summary>The target of the step that the node is working on, as the type of a message.</summary>
    public string Trigger { get; private set; } = "";

    /// <summary>The <see cref="ValueChanges"/> of that message, or of the node's last write since.</summary>
    public int Change { get; private set; }

    /// <summary>False while the values are read from the disk.</summary>
    public bool HasStarted { get; private set; }

    public async EngineTask Boot(Func<NodeIncarnation, EngineTask> main)
    {
        if (machine.Written.Count > 0)
        {
            await _values.Recover();
        }
        HasStarted = true;
        _run.Story.OnStarted(machine);
        _run.OnStep(this, NodeStep.Start, "");
        await main(this);
    }

    public void Send(string to, object message)
    {
        ArgumentNullException.ThrowIfNull(message);
        var receiver = _run.Find(to);
        if (MayAct())
        {
            var letter = new Letter(machine, ValueWords.TypeOf(message), ValueCopies.Of(message)!);
            _run.Network.Send(this, receiver, letter);
        }
    }

    public EngineOp<(string, object?)> Receive(TimeSpan? timeout)
    {
        if (!MayAct())
        {
            return new(shard);
        }
        if (_receiver is not null)
        {
            throw new InvalidOperationException(
                "Two calls of Receive wait at once. Receive in one loop, and use SetTimer for timed work.");
        }
        var receiver = _receiver = new(shard);
        _timeout = timeout is { } time && time != System.Threading.Timeout.InfiniteTimeSpan
            ? After(time, OnTimeout)
            : default;
        if (_letters.Count > 0)
        {
            shard.Post(this, 0);
        }
        return receiver;
    }

    public void SetTimer(TimeSpan delay, object message)
    {
        ArgumentNullException.ThrowIfNull(message);
        if (MayAct())
        {
            After(delay, () => Add(new Letter(null, ValueWords.TypeOf(message), message)));
        }
    }

    public EngineOp<bool> Delay(TimeSpan time)
    {
        var elapsed = new EngineOp<bool>(shard);
        if (MayAct())
        {
            After(time, () =>
            {
                Begin(NodeStep.Timer, Delayed);
                elapsed.Complete(true);
            });
        }
        return elapsed;
    }

    public object? Read(string name) => ValueCopies.Of(_values.Read(name));

    public void Write(string name, object? value)
    {
        var isAlive = MayAct();
        value = ValueCopies.Of(value);
        Change = ValueChanges.Of(_values.Read(name), value);
        _values.Write(name, value);
        if (isAlive)
        {
            _run.Story.OnWritten(machine, name, value);
            _run.OnStep(this, NodeStep.Write, name);
        }
    }

    public async EngineTask Sync()
    {
        if (MayAct())
        {
            _run.OnStep(this, NodeStep.Sync, "");
        }
        await _values.Sync();
        _run.Story.OnDisk(machine, "finished a sync");
        _run.OnStep(this, NodeStep.Synced, "");
    }

    public void Log(string line)
    {
        if (MayAct())
        {
            _run.Story.OnLogged(machine, line);
        }
    }

    /// <summary>Called for a message that has arrived, and for a timer that is due.</summary>
    public void Add(Letter letter)
    {
        _letters.Enqueue(letter);
        Run(0);
    }

    /// <summary>Hands the oldest message to a waiting Receive.</summary>
    public void Run(long token)
    {
        if (_receiver is not { } receiver || !_letters.TryPeek(out var letter))
        {
            return;
        }
        if (!machine.Node.IsPaused)
        {
            var step = letter.From is null ? NodeStep.Timer : NodeStep.Receive;
            var change = letter.From is null
                ? 0
                : ValueChanges.Of(_received.GetValueOrDefault(letter.Type), letter.Message);
            Begin(step, letter.Type, letter.From?.Name, change);
        }
        if (machine.Node.IsPaused)
        {
            shard.Post(this, 0);
        }
        else if (shard.IsAlive)
        {
            _received[letter.Type] = _letters.Dequeue().Message;
            _run.Story.OnReceived(machine, letter);
            shard.Cancel(_timeout);
            _receiver = null;
            var message = letter.From is null ? letter.Message : ValueCopies.Of(letter.Message);
            receiver.Complete(((letter.From ?? machine).Name, message));
        }
    }

    private void OnTimeout()
    {
        if (_letters.Count > 0)
        {
            return;    // a queued message goes first, and its handover is posted already
        }
        (var receiver, _receiver) = (_receiver!, null);
        Begin(NodeStep.Timer, Timeout);
        if (shard.IsAlive)
        {
            _run.Story.OnTimeout(machine);
        }
        receiver.Complete((machine.Name, null));
    }

    private void Begin(NodeStep step, string target, string? peer = null, int change = 0)
    {
        (Trigger, Change) = ("", change);
        _run.OnStep(this, step, target, peer ?? "");
        Trigger = target;
    }

    /// <summary>A time in the past is allowed, because callers compute it from a deadline.</summary>
    private TimerId After(TimeSpan time, Action action)
    {
        _run.Census.OnTimer(time);
        var ticks = Math.Clamp(time.Ticks, TimerTicksMin, Instant.Never.Ticks - shard.Now.Ticks);
        return shard.SetTimer(new Instant(shard.Now.Ticks + ticks), new ClosureWork(action), 0);
    }

    private bool MayAct()
    {
        _run.ThrowIfOnOtherThread();
        return shard.IsAlive;
    }
}

/// <summary>A message on its way, or the message of a timer.</summary>
/// <param name="From">The sender; null for a timer.</param>
/// <param name="Type">See <see cref="ValueWords.TypeOf"/>.</param>
/// <param name="Message">The copy that was sent.</param>
internal sealed record Letter(NodeMachine? From, string Type, object Message)
{
    /// <summary>The line that tells of the send; null in a run that tells nothing.</summary>
    public JournalEntry? Sent { get; set; }

    public Instant SentAt { get; set; }

    /// <summary>Whether a fault has delayed or repeated it.</summary>
    public bool IsLate { get; init; }
}
