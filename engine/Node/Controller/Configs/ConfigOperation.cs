namespace Testbed.Node.Controller;

/// <summary>The operations of IncrementalAlterConfigs (KIP-339), with Kafka's numeric values.</summary>
public enum ConfigOperation : sbyte
{
    Set = 0,

    /// <summary>Removes the override, so that the inherited value applies.</summary>
    Delete = 1,

    /// <summary>Adds elements to a list, skipping those already present.</summary>
    Append = 2,

    /// <summary>Removes elements from a list.</summary>
    Subtract = 3,
}
