using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>Receives the events of a <see cref="BrokerChannel"/>.</summary>
internal interface IChannelOwner
{
    /// <summary>Called after a response has arrived. The channel may now accept another request.</summary>
    void OnAnswered(PendingRequest request);

    /// <summary>Called when the send queue has emptied. The channel may now accept another request.</summary>
    void OnDrained();

    /// <summary>
    /// Called once, when the channel has closed. The owner must fail the requests still in flight, oldest
    /// first.
    /// </summary>
    void OnEnded(BrokerChannel channel, CloseReason reason);
}
