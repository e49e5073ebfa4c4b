using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Runner;

/// <summary>Kafka's names for config resource types and config sources.</summary>
internal static class ConfigWords
{
    /// <summary>
    /// Returns the --entity-type value for a resource type. <see cref="Kind"/> is the inverse.
    /// </summary>
    public static string Type(ConfigResource kind) => kind switch
    {
        ConfigResource.Topic => "topics",
        ConfigResource.Broker => "brokers",
        ConfigResource.Group => "groups",
        ConfigResource.ClientMetrics => "client-metrics",
        _ => throw new InvariantException($"no such kind: {kind}"),
    };

    public static ConfigResource Kind(string type) => type switch
    {
        "topics" => ConfigResource.Topic,
        "brokers" => ConfigResource.Broker,
        "groups" => ConfigResource.Group,
        "client-metrics" => ConfigResource.ClientMetrics,
        _ => throw new InvariantException($"no such type: {type}"),
    };

    /// <summary>
    /// Returns the singular of the type name by dropping the last letter, as Kafka's tool does.
    /// </summary>
    public static string Singular(ConfigResource kind) => Type(kind)[..^1];

    public static string Source(ConfigSource source) => source switch
    {
        ConfigSource.DynamicTopic => "DYNAMIC_TOPIC_CONFIG",
        ConfigSource.DynamicBroker => "DYNAMIC_BROKER_CONFIG",
        ConfigSource.DynamicDefaultBroker => "DYNAMIC_DEFAULT_BROKER_CONFIG",
        ConfigSource.StaticBroker => "STATIC_BROKER_CONFIG",
        ConfigSource.Default => "DEFAULT_CONFIG",
        ConfigSource.DynamicBrokerLogger => "DYNAMIC_BROKER_LOGGER_CONFIG",
        ConfigSource.DynamicClientMetrics => "DYNAMIC_CLIENT_METRICS_CONFIG",
        ConfigSource.DynamicGroup => "DYNAMIC_GROUP_CONFIG",
        _ => "UNKNOWN",
    };
}
