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

    public void Emit<T>(in T happened)
        where T : struct, ITraceEvent => Listener?.OnEvent(in happened);

    public void Mark(string name) => Listener?.OnMark(name);
}
