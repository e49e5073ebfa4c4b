using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>Trace event: a connection attempt failed.</summary>
internal readonly record struct ConnectFailed(NetworkAddress To, CloseReason Reason) : ITraceEvent
{
    public string Name => ".connect-failed";

    public void Describe(ITraceFields fields)
    {
        fields.Add("host", To.Host);
        fields.Add("port", To.Port);
        fields.Add("reason", (long)Reason);
    }
}
