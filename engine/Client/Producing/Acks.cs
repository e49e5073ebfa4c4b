namespace Testbed.Client;

/// <summary>acks: selects when the broker responds to a Produce request. The numbers are Kafka's.</summary>
public enum Acks : short
{
    /// <summary>All in-sync replicas have the records.</summary>
    All = -1,

    /// <summary>The broker sends no response, so the outcome and the offsets are unknown.</summary>
    None = 0,

    /// <summary>The leader has the records.</summary>
    Leader = 1,
}
