using Testbed.Foundation;

namespace Testbed.Node.Metadata;

/// <summary>This node is about to register as a broker.</summary>
/// <param name="Incarnation">The incarnation id in the request.</param>
/// <param name="PreviousEpoch">The previous broker epoch if no data was lost since; otherwise -1.</param>
public readonly record struct BrokerRegistering(Uuid Incarnation, long PreviousEpoch) : ITraceEvent
{
    public string Name => "broker-registering";

    public void Describe(ITraceFields fields)
    {
        fields.Add("incarnation", $"{Incarnation}");
        fields.Add("previous-epoch", PreviousEpoch);
    }
}
