using Testbed.Foundation;

namespace Testbed.Node.Controller;

/// <summary>The name and address of one of a broker's listeners.</summary>
public sealed record BrokerEndpoint(string ListenerName, NetworkAddress Address)
{
    /// <summary>Kafka's security protocol id; 0 is PLAINTEXT.</summary>
    public short SecurityProtocol { get; init; }
}
