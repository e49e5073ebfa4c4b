using System.Runtime.CompilerServices;

namespace Testbed.Foundation;

/// <summary>
/// The engine's single-threaded replacement for Task, for work such as startup, recovery and log writing. An
/// async method that returns this type can await only <see cref="EngineOp{T}"/> and other engine tasks. A
/// task may be awaited at most once, and an exception in a task that is not awaited stops the node. Requests
/// that wait at the broker, such as Fetch, use a <see cref="DeadlineQueue{T}"/> instead of a task.
/// </summary>
[AsyncMethodBuilder(typeof(EngineTaskBuilder))]
public readonly struct EngineTask
{
    private readonly EngineFrame? _frame;    // null if the method completed synchronously

    internal EngineTask(EngineFrame? frame) => _frame = frame;

    public bool IsCompleted => _frame is null || _frame.IsDone;

    public EngineTaskAwaiter GetAwaiter() => new(_frame);
}

/// <summary>An <see cref="EngineTask"/> that returns a value.</summary>
[AsyncMethodBuilder(typeof(EngineTaskBuilder<>))]
public readonly struct EngineTask<TResult>
{
    private readonly EngineFrame<TResult>? _frame;    // null if the method completed synchronously
    private readonly TResult _result;

    internal EngineTask(EngineFrame<TResult>? frame, TResult result)
    {
        _frame = frame;
        _result = result;
    }

    public bool IsCompleted => _frame is null || _frame.IsDone;

    public EngineTaskAwaiter<TResult> GetAwaiter() => new(_frame, _result);
}
