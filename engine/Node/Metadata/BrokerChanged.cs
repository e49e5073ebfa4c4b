using Testbed.Foundation;

namespace Testbed.Node.Metadata;

/// <summary>The controller made a broker active, or inactive (fenced or shutting down).</summary>
/// <param name="Broker">The broker's node id.</param>
/// <param name="Epoch">The broker epoch.</param>
/// <param name="IsActive">Whether the broker can lead partitions and be in an ISR.</param>
/// <param name="IsOwn">Whether the broker runs on the same node as the controller.</param>
public readonly record struct BrokerChanged(NodeId Broker, long Epoch, bool IsActive, bool IsOwn)
    : ITraceEvent
{
    public string Name => "broker-changed";

    public void Describe(ITraceFields fields)
    {
        fields.Add("broker", Broker.Value);
        fields.Add("epoch", Epoch);
        fields.Add("active", IsActive ? 1 : 0);
    }
}
