using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Reports that a listener has paused because it lacks a file descriptor or memory for a new connection.
/// Repeated every few seconds while the problem lasts.
/// </summary>
public readonly record struct AcceptingPaused(int Port, string Reason) : ITraceEvent
{
    public string Name => "accepting-paused";

    public void Describe(ITraceFields fields)
    {
        fields.Add("port", Port);
        fields.Add("reason", Reason);
    }
}
