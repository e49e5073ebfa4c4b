using System;
using System.Globalization;
using Testbed.Foundation;
using Testbed.Node.Settings;
using Testbed.Wire;

namespace Testbed.Node.Controller;

/// <summary>Validates the resources, names and values of config changes. A null error means valid.</summary>
internal static class ConfigRules
{
    /// <summary>Checks that the resource exists and can have configs.</summary>
    public static AdminError? Problem(MetadataImage image, ConfigResource resource)
    {
        switch (resource.Type)
        {
            case ConfigResourceType.Topic when image.Topic(resource.Name) is null:
                return new AdminError(
                    ErrorCode.UnknownTopicOrPartition, $"The topic '{resource.Name}' does not exist.");
            case ConfigResourceType.Broker when resource.Name.Length > 0 && !IsBroker(image, resource.Name):
                return new AdminError(
                    ErrorCode.InvalidRequest,
                    $"there is no broker '{resource.Name}'; use an empty name for the cluster-wide default");
            case ConfigResourceType.Group or ConfigResourceType.ClientMetrics when resource.Name.Length == 0:
                return new AdminError(ErrorCode.InvalidRequest, "name the group or subscription");
            default:
                return TableOf(resource.Type) is not null
                    ? null
                    : new AdminError(
                        ErrorCode.InvalidRequest,
                        $"resource type {(sbyte)resource.Type} has no configs stored in the metadata");
        }
    }

    /// <summary>
    /// Returns the config's definition, or null and an error if the name is unknown or the change is not
    /// allowed. Unknown names may be set on brokers, because they may be meant for a plugin.
    /// </summary>
    public static SettingDefinition? Find(ConfigResource resource, ConfigChange change, out AdminError? error)
    {
        var table = TableOf(resource.Type);
        Invariant.Assert(table is not null);
        var isSet = change.Operation == ConfigOperation.Set;
        var isBroker = resource.Type == ConfigResourceType.Broker;
        if (!table.TryGet(change.Name, out var definition))
        {
            definition = SettingDefinition.Unknown(change.Name);
            error = isBroker && isSet
                ? BrokerRules.ScopeProblem(resource, change.Name)
                : isSet ? Unknown(resource, change.Name, table.Nearest(change.Name))
                : NoList(change);
        }
        else if (!isSet && !IsList(resource, definition))
        {
            error = NoList(change);
        }
        else
        {
            error = isBroker ? BrokerRules.Problem(resource, definition) : null;
        }
        return error is null ? definition : null;
    }

    /// <summary>
    /// With eligible leader replicas (ELR, KIP-966), the default min.insync.replicas must be cluster-wide,
    /// because the ELR is computed from it.
    /// </summary>
    public static AdminError? ElrProblem(
        MetadataImage image, ConfigResource resource, string name, string? value)
    {
        if (name != TopicRules.MinInSyncReplicasName
            || resource.Type != ConfigResourceType.Broker
            || image.FeatureLevel(Features.EligibleLeaderReplicas) == 0)
        {
            return null;
        }
        if (resource != ConfigResource.Cluster)
        {
            return new AdminError(
                ErrorCode.InvalidConfig, $"Broker-level {name} cannot be altered while ELR is enabled.");
        }
        return value is not null
            ? null
            : new AdminError(
                ErrorCode.InvalidConfig, $"Cluster-level {name} cannot be removed while ELR is enabled.");
    }

    /// <summary>Applies the checks of a topic config that go beyond type and range.</summary>
    public static AdminError? TopicProblem(ConfigResource resource, string name, string? value) =>
        resource.Type == ConfigResourceType.Topic
        && value is not null
        && TopicSettingRules.Problem(name, value) is { } problem
            ? new AdminError(ErrorCode.InvalidConfig, problem)
            : null;

    /// <summary>
    /// Rejects a security-related broker config that this implementation would not enforce.
    /// </summary>
    public static AdminError? BrokerProblem(ConfigResource resource, string name, string? value) =>
        resource.Type == ConfigResourceType.Broker
        && value is not null
        && ProtectiveSettings.Problem(name, value.Trim()) is { } problem
            ? new AdminError(ErrorCode.InvalidConfig, problem)
            : null;

    /// <summary>Checks the syntax of structured broker and group config values.</summary>
    public static AdminError? FormatProblem(ConfigResource resource, string name, string? value)
    {
        if (resource.Type is not (ConfigResourceType.Broker or ConfigResourceType.Group)
            || value is null
            || ValueFormats.Problem(name, value.Trim()) is not { } problem)
        {
            return null;
        }
        // Kafka returns INVALID_REQUEST for an invalid broker config, because there the broker validates the
        // value before the controller does.
        var error = resource.Type == ConfigResourceType.Broker
            ? ErrorCode.InvalidRequest
            : ErrorCode.InvalidConfig;
        return new AdminError(error, SettingDefinition.Invalid(name, value, problem));
    }

    /// <summary>Applies the checks of a client metrics config that go beyond its type.</summary>
    public static AdminError? MetricsProblem(ConfigResource resource, string name, string? value) =>
        resource.Type == ConfigResourceType.ClientMetrics && value is not null
            ? SubscriptionRules.Problem(name, value.Trim())
            : null;

    /// <summary>
    /// Checks a group config against the node's bounds. For example, consumer.session.timeout.ms must be
    /// between group.consumer.min.session.timeout.ms and group.consumer.max.session.timeout.ms.
    /// </summary>
    public static AdminError? GroupProblem(
        SettingValues file, ConfigResource resource, string name, string? value)
    {
        if (resource.Type != ConfigResourceType.Group
            || !long.TryParse(value, CultureInfo.InvariantCulture, out var number))
        {
            return null;
        }
        var dot = name.IndexOf('.', StringComparison.Ordinal);
        var (lowest, highest) = (Bound("min"), Bound("max"));
        return number < (lowest ?? number) || number > (highest ?? number)
            ? new AdminError(
                ErrorCode.InvalidConfig,
                $"{name} must be {(number < lowest ? "greater" : "less")} than or equal to "
                    + $"{Setting(number < lowest ? "min" : "max")}: the brokers allow "
                    + $"{lowest ?? 0} to {highest}")
            : null;

        // The bound of streams.num.standby.replicas is group.streams.max.standby.replicas.
        string Setting(string which) =>
            $"group.{name[..dot]}.{which}{name[dot..].Replace(".num.", ".", StringComparison.Ordinal)}";

        long? Bound(string which) =>
            BrokerSettingTable.Table.TryGet(Setting(which), out _) ? file.Long(Setting(which)) : null;
    }

    private static AdminError Unknown(ConfigResource resource, string name, string? nearest)
    {
        var (code, kind) = resource.Type switch
        {
            ConfigResourceType.ClientMetrics => (ErrorCode.InvalidRequest, "client metrics configuration"),
            ConfigResourceType.Group => (ErrorCode.InvalidConfig, "group config name"),
            _ => (ErrorCode.InvalidConfig, "topic config name"),
        };
        return new(code, $"Unknown {kind}: {name}" + (nearest is null ? "" : $"; did you mean {nearest}?"));
    }

    private static AdminError NoList(ConfigChange change) => new(
        ErrorCode.InvalidConfig,
        $"Can't {(change.Operation == ConfigOperation.Append ? "APPEND" : "SUBTRACT")} to key {change.Name} "
            + "because its type is not LIST. Use SET.");

    /// <summary>
    /// Whether append and subtract are allowed. Kafka rejects them for client metrics configs.
    /// </summary>
    private static bool IsList(ConfigResource resource, SettingDefinition definition) =>
        definition.Type == SettingType.List && resource.Type != ConfigResourceType.ClientMetrics;

    private static SettingTable? TableOf(ConfigResourceType type) => type switch
    {
        ConfigResourceType.Topic => TopicSettingTable.Table,
        ConfigResourceType.Broker => BrokerSettingTable.Table,
        ConfigResourceType.Group => GroupSettingTable.Table,
        ConfigResourceType.ClientMetrics => ClientMetricsSettingTable.Table,
        _ => null,
    };

    private static bool IsBroker(MetadataImage image, string name) =>
        int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
        && image.Broker(new NodeId(id)) is not null;
}
