using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Receives the trace events and marks (coverage counters) of a real shard, for logging or metrics. It is
/// called on the shard thread and must not call the engine.
/// </summary>
public interface ITraceListener
{
    void OnEvent<T>(in T happened)
        where T : struct, ITraceEvent;

    void OnMark(string name);
}
