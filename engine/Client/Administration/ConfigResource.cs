namespace Testbed.Client;

/// <summary>The types of resources that have settings. The numbers are Kafka's.</summary>
public enum ConfigResource : sbyte
{
    Topic = 2,

    /// <summary>A broker, named by node id. The empty name means the cluster-wide defaults.</summary>
    Broker = 4,

    /// <summary>A subscription to client metrics (KIP-714).</summary>
    ClientMetrics = 16,

    Group = 32,
}
