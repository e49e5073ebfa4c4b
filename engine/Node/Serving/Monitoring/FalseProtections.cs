using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Node.Controller;
using Testbed.Node.Settings;

namespace Testbed.Node.Serving;

/// <summary>
/// Finds the protections that an operator has asked for, but that the cluster does not give.
/// </summary>
internal static class FalseProtections
{
    private const int AclsMax = 10;

    public static IEnumerable<NodeTrouble> Of(NodeContext node) =>
        OfAcls(node).Concat(OfMinimum(node.Settings, node.Image));

    /// <summary>Kafka and earlier releases have accepted a denial for a host name.</summary>
    private static IEnumerable<NodeTrouble> OfAcls(NodeContext node) =>
        from stored in node.Security.Authorizer is null ? [] : node.Image.Acls.DenyingNoHost.Take(AclsMax)
        let acl = stored.Acl
        select new NodeTrouble(
            NodeTrouble.WithoutEffect,
            $"{acl.Resource}:{acl.Name}",
            $"an ACL of {acl.Principal} on {acl.Resource} '{acl.Name}' denies nothing, because no client has "
                + $"the address '{acl.Host}'",
            "Replace it with ACLs for IP addresses or ranges");

    /// <summary>As in Kafka, a new cluster stores this setting, and then ignores the files.</summary>
    private static IEnumerable<NodeTrouble> OfMinimum(NodeSettings settings, MetadataImage image)
    {
        const string Name = TopicRules.MinInSyncReplicasName;
        if (int.TryParse(
            settings.Values.Given.GetValueOrDefault(Name), CultureInfo.InvariantCulture, out var given)
            && image.Configs(ConfigResource.Cluster).TryGetValue(Name, out var text)
            && int.TryParse(text, CultureInfo.InvariantCulture, out var stored) && stored < given)
        {
            yield return new(
                NodeTrouble.WithoutEffect,
                Name,
                $"{Name}={given} has no effect, because the cluster has stored {stored}",
                "Remove it from the node's settings, or run testbed configs --alter --entity-type brokers "
                    + $"--entity-default --add-config {Name}={given}");
        }
    }
}
