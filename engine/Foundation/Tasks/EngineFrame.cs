using System;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Testbed.Foundation;

/// <summary>
/// The state (frame) of a suspended <see cref="EngineTask"/> method. The method resumes only through the work
/// queue of its shard (event loop), so other work may run at every await. A node crash, real or simulated,
/// discards the queue and the frame without running finally blocks.
/// </summary>
public abstract class EngineFrame : IWork
{
    private IShard? _shard;           // set at the first suspension
    private EngineFrame? _waiter;     // the frame that awaits this one; at most one
    private ExceptionDispatchInfo? _error;

    internal bool IsDone { get; private set; }

    /// <summary>Resumes the method after an await.</summary>
    public abstract void Run(long token);

    /// <summary>Binds the frame to the shard of the operation that it awaits.</summary>
    internal void ParkOn(IShard shard)
    {
        Invariant.Assert(_shard is null || ReferenceEquals(_shard, shard));
        _shard = shard;
    }

    /// <summary>Registers <paramref name="waiter"/> to resume when this suspended frame completes.</summary>
    internal void AwaitedBy(EngineFrame waiter)
    {
        Invariant.Assert(!IsDone);
        Invariant.Assert(_waiter is null);
        Invariant.Assert(_shard is not null);
        waiter.ParkOn(_shard);
        _waiter = waiter;
    }

    internal void Finish()
    {
        Invariant.Assert(!IsDone);
        Invariant.Assert(_shard is not null);
        IsDone = true;
        if (_waiter is not null)
        {
            _shard.Post(_waiter, 0);
            _waiter = null;
        }
    }

    /// <summary>
    /// Passes the method's exception to the awaiting frame. If there is none, rethrows into the shard's loop,
    /// which stops the node. A task therefore never fails silently.
    /// </summary>
    internal void Fail(Exception error)
    {
        if (_waiter is null)
        {
            ExceptionDispatchInfo.Throw(error);
        }
        _error = ExceptionDispatchInfo.Capture(error);
        Finish();
    }

    internal void ThrowIfFailed()
    {
        Invariant.Assert(IsDone);
        _error?.Throw();
    }
}

/// <summary>A suspended method that returns a value.</summary>
public abstract class EngineFrame<TResult> : EngineFrame
{
    internal TResult Result { get; private set; } = default!;

    internal void Finish(TResult result)
    {
        Result = result;
        Finish();
    }
}

/// <summary>
/// The frame of a method without a result: its state machine, moved to the heap at the first suspension.
/// </summary>
internal sealed class MachineFrame<TStateMachine> : EngineFrame
    where TStateMachine : IAsyncStateMachine
{
    public TStateMachine Machine = default!;

    public override void Run(long token) => Machine.MoveNext();
}

/// <summary>The frame of a method with a result.</summary>
internal sealed class MachineFrame<TStateMachine, TResult> : EngineFrame<TResult>
    where TStateMachine : IAsyncStateMachine
{
    public TStateMachine Machine = default!;

    public override void Run(long token) => Machine.MoveNext();
}
