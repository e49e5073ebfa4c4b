using System;
using System.Linq;
using Testbed.Client;
using Testbed.Node.Authorization;
using Testbed.Node.Controller;
using Testbed.Node.Requests.Admin;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Security;

/// <summary>
/// Tries the TLS settings in a change of this broker's config before the controller stores them (KIP-226).
/// Otherwise a keystore that cannot be loaded would be reported only in the broker's log.
/// </summary>
internal static class KeystoreChanges
{
    private const sbyte Delete = (sbyte)ConfigOperation.Delete;

    /// <summary>Returns the response that rejects the whole request, or null.</summary>
    public static IResponse? Refusal(
        NodeContext node, RequestAccess access, IncrementalAlterConfigsRequest request)
    {
        var own = BrokerConfigs.ResourceOf(node.Settings.NodeId);
        var changes = request.Resources
            .Where(one => new ConfigResource((ConfigResourceType)one.ResourceType, one.ResourceName) == own)
            .SelectMany(static one => one.Configs)
            .Where(static one => one.Name.Contains(".ssl.", StringComparison.Ordinal))
            .Select(static one => (one.Name, one.ConfigOperation == Delete ? null : one.Value))
            .ToList();
        return changes.Count > 0 && access.Covers(AclResource.Cluster)
            && node.Security.TryConfig(changes) is { } problem
            ? new AdminFailures(ErrorCode.InvalidRequest, ErrorText.Short(problem)).Respond(request, access)
            : null;
    }
}
