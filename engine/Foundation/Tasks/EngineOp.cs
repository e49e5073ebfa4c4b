using System;

namespace Testbed.Foundation;

/// <summary>
/// An awaitable operation, such as disk I/O, similar to TaskCompletionSource. It is completed exactly once,
/// on its shard, or never after a crash. The continuation is posted to the shard's queue and never runs
/// inside <see cref="Complete"/>.
/// </summary>
public sealed class EngineOp<T>(IShard shard)
{
    private IWork? _waiter;       // posted once at completion
    private long _waiterToken;
    private T _result = default!;

    public bool IsCompleted { get; private set; }

    internal IShard Shard => shard;

    /// <summary>The result. It may be read only after completion.</summary>
    public T Result
    {
        get
        {
            Invariant.Assert(IsCompleted);
            return _result;
        }
    }

    public void Complete(T result)
    {
        Invariant.Assert(!IsCompleted);
        IsCompleted = true;
        _result = result;
        if (_waiter is not null)
        {
            shard.Post(_waiter, _waiterToken);
            _waiter = null;
        }
    }

    /// <summary>
    /// Posts <paramref name="work"/> when the operation completes. Only one continuation may be waiting.
    /// </summary>
    public void Then(IWork work, long token)
    {
        Invariant.Assert(_waiter is null);
        if (IsCompleted)
        {
            shard.Post(work, token);
            return;
        }
        _waiter = work;
        _waiterToken = token;
    }

    public EngineOpAwaiter<T> GetAwaiter() => new(this);
}

/// <summary>
/// Awaits an <see cref="EngineOp{T}"/>. It always suspends, even if the operation has completed, so that the
/// simulator and the real runtime have the same scheduling points.
/// </summary>
public readonly struct EngineOpAwaiter<T> : IEngineAwaiter
{
    private readonly EngineOp<T> _op;

    internal EngineOpAwaiter(EngineOp<T> op) => _op = op;

    public bool IsCompleted => false;

    public T GetResult() => _op.Result;

    public void Park(EngineFrame frame)
    {
        frame.ParkOn(_op.Shard);
        _op.Then(frame, 0);
    }

    public void OnCompleted(Action continuation) => EngineAwaiting.Refuse();

    public void UnsafeOnCompleted(Action continuation) => EngineAwaiting.Refuse();
}
