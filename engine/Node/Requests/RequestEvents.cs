using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Requests;

/// <summary>Trace event: a client sent a malformed request, and its connection is closed.</summary>
public readonly record struct MalformedRequestReceived(NetworkAddress From, MalformedReason Reason)
    : ITraceEvent
{
    public string Name => "malformed-request-received";

    public void Describe(ITraceFields fields)
    {
        fields.Add("from", From.ToString());
        fields.Add("reason", Reason.ToString());
    }
}
