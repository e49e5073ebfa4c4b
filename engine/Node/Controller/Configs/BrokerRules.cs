using System;
using Testbed.Node.Settings;
using Testbed.Wire;

namespace Testbed.Node.Controller;

/// <summary>
/// Checks whether a broker config can be updated dynamically, and at which scope (KIP-226).
/// </summary>
internal static class BrokerRules
{
    /// <summary>Returns null if the config may be set on this broker or cluster-wide resource.</summary>
    public static AdminError? Problem(ConfigResource resource, SettingDefinition definition)
    {
        var name = definition.Name;
        if (!definition.IsDynamic)
        {
            return new AdminError(
                ErrorCode.InvalidRequest,
                $"Cannot update these configs dynamically: [{name}]. Restart with --config or --override.");
        }
        return IsOfListener(name)
            ? new AdminError(
                ErrorCode.InvalidRequest,
                "These security configs can be dynamically updated only per-listener using the listener "
                    + $"prefix: [{name}]. Set listener.name.LISTENER.{name}.")
            : ScopeProblem(resource, name);
    }

    /// <summary>Rejects cluster-wide values for per-broker configs, such as those of listeners.</summary>
    public static AdminError? ScopeProblem(ConfigResource resource, string name) =>
        resource == ConfigResource.Cluster && IsOfOneBroker(name)
            ? new AdminError(
                ErrorCode.InvalidRequest,
                "Cannot update these configs at default cluster level, broker id must be specified: "
                    + $"[{name}]")
            : null;

    /// <summary>Rejects a security setting that a running broker would not apply.</summary>
    public static AdminError? EnforcementProblem(ConfigResource resource, string name, string? value) =>
        resource.Type == ConfigResourceType.Broker && value is not null
        && ProtectiveSettings.ChangeProblem(name, value) is { } problem
            ? new AdminError(ErrorCode.InvalidRequest, problem)
            : null;

    private static bool IsOfListener(string name) =>
        name == "ssl.key.password"
        || name.StartsWith("ssl.keystore.", StringComparison.Ordinal)
        || name.StartsWith("ssl.truststore.", StringComparison.Ordinal);

    private static bool IsOfOneBroker(string name) =>
        name is "listeners" or "listener.security.protocol.map" or "cordoned.log.dirs"
        || name.StartsWith("listener.name.", StringComparison.Ordinal)
        || name.StartsWith("sasl.", StringComparison.Ordinal)
        || name.StartsWith("ssl.", StringComparison.Ordinal);
}
