using System.Globalization;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// Sets a cluster-wide min.insync.replicas and removes per-broker values before eligible leader replicas are
/// enabled (KIP-966). Otherwise controllers and brokers could use different values from their static configs.
/// </summary>
internal static class SharedMinInSync
{
    public static void Write(MetadataDraft draft)
    {
        if (!draft.Image.Configs(ConfigResource.Cluster).ContainsKey(TopicRules.MinInSyncReplicasName))
        {
            var value = draft.Settings.MinInSyncReplicas.ToString(CultureInfo.InvariantCulture);
            draft.Add(ChangeOf(ConfigResource.Cluster, value));
        }
        foreach (var (resource, configs) in draft.Image.AllConfigs)
        {
            if (resource.Type == ConfigResourceType.Broker
                && resource != ConfigResource.Cluster
                && configs.ContainsKey(TopicRules.MinInSyncReplicasName))
            {
                draft.Add(ChangeOf(resource, null));
            }
        }
    }

    private static ConfigRecord ChangeOf(ConfigResource resource, string? value) => new()
    {
        ResourceType = (sbyte)resource.Type,
        ResourceName = resource.Name,
        Name = TopicRules.MinInSyncReplicasName,
        Value = value,
    };
}
