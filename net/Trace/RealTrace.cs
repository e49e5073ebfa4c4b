using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Forwards the trace of a real node to one listener, or discards it if there is none. Set the listener
/// before the shard starts or on the shard thread.
/// </summary>
public sealed class RealTrace : ITrace
{
    public ITraceListener? Listener { get; set; }

    public bool IsListening => Listener is not null;

    public bool WantsAppends => Listener is { WantsAppends: true };

    public bool WantsTraffic => Listener is { WantsTraffic: true };

    public bool WantsClientMetrics => Listener is { WantsClientMetrics: true };

    public void Emit<T>(in T happened)
        where T : struct, ITraceEvent => Listener?.OnEvent(in happened);

    public TraceEmitter<T> EmitterOf<T>()
        where T : struct, ITraceEvent
    {
        (ITraceListener? Listener, TraceEmitter<T>? Emit) bound = default;
        return (in happened) =>
        {
            if (bound.Listener != Listener)
            {
                bound = (Listener, Listener is null ? null : Listener.OnEvent);
            }
            bound.Emit?.Invoke(happened);
        };
    }

    public void Mark(string name) => Listener?.OnMark(name);
}

/// <summary>
/// Receives the trace events and marks (coverage counters) of a real shard, for logging or metrics. It is
/// called on the shard thread and must not call the engine.
/// </summary>
public interface ITraceListener
{
    /// <summary>Return false to save the cost of the events that every append causes.</summary>
    bool WantsAppends => true;

    /// <inheritdoc cref="ITrace.WantsTraffic"/>
    bool WantsTraffic => false;

    /// <inheritdoc cref="ITrace.WantsClientMetrics"/>
    bool WantsClientMetrics => false;

    void OnEvent<T>(in T happened)
        where T : struct, ITraceEvent;

    void OnMark(string name);
}
