using System.Runtime.CompilerServices;

namespace Testbed.Foundation;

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
