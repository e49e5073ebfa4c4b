using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Requests;

/// <summary>Trace event: a client tried to use transactions, which this broker does not support.</summary>
/// <param name="From">The client's address.</param>
/// <param name="ClientId">The client.id of the client; empty without one.</param>
/// <param name="TransactionalId">The transactional.id that the client wants to use.</param>
public readonly record struct TransactionRefused(NetworkAddress From, string ClientId, string TransactionalId)
    : ITraceEvent
{
    public string Name => "transaction-refused";

    public void Describe(ITraceFields fields)
    {
        fields.Add("from", From.ToString());
        fields.Add("client", ClientId);
        fields.Add("transactional-id", TransactionalId);
    }
}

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
