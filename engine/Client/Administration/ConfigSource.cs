namespace Testbed.Client;

/// <summary>
/// The source of a setting's value. Dynamic values were set at run time; static values come from the broker's
/// configuration file. The numbers are Kafka's.
/// </summary>
public enum ConfigSource : sbyte
{
    Unknown = 0,
    DynamicTopic = 1,
    DynamicBroker = 2,
    DynamicDefaultBroker = 3,
    StaticBroker = 4,
    Default = 5,
    DynamicBrokerLogger = 6,
    DynamicClientMetrics = 7,
    DynamicGroup = 8,
}
