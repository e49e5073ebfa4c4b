using System.Collections.Generic;
using System.Linq;

namespace Testbed.Node.Controller;

/// <summary>
/// Gives a new topic with three replicas or more min.insync.replicas=2, unless an operator has chosen a
/// value.
/// </summary>
/// <remarks>
/// The value is a config of the topic, because raising the cluster's value would also change the existing
/// topics. Kafka's brokers then apply it too. The controller notes these topics, and removes their configs
/// when an operator sets the cluster's value, which would otherwise have no effect on them. A request that
/// removes the config from a topic asks for the default, so the topic keeps or gets this value.
/// </remarks>
internal static class DefaultMinimum
{
    public const int ReplicaCount = 3;

    private const string Name = TopicRules.MinInSyncReplicasName;
    private const string Value = "2";

    /// <summary>Tells an operator's value of 1 from the one that each new cluster stores.</summary>
    private const string ChosenKey = "chosen";

    /// <summary>
    /// Has the ids of the noted topics. No client can name it, because the name is illegal.
    /// </summary>
    public static ConfigResource Resource => new(ConfigResourceType.Topic, "default minimum");

    /// <summary>Sets the default, if it applies to a topic that has just got its replicas.</summary>
    public static void Apply(MetadataDraft draft, TopicImage topic)
    {
        var own = ConfigResource.OfTopic(topic.Name);
        if (!draft.Image.Configs(own).ContainsKey(Name) && AppliesTo(draft, topic))
        {
            draft.Set(own, Name, Value);
            draft.Set(Resource, topic.Id.ToString(), "");
        }
    }

    /// <summary>
    /// Returns the value that a config has after a client has deleted it; null if it has none. A topic
    /// without a minimum of its own stays as it is.
    /// </summary>
    public static string? AfterDeletion(MetadataDraft draft, ConfigResource resource, string name) =>
        name == Name && resource.Type == ConfigResourceType.Topic
        && draft.Image.Configs(resource).ContainsKey(Name)
        && draft.Image.Topic(resource.Name) is { } topic
        && (draft.Image.Configs(Resource).ContainsKey($"{topic.Id}") || AppliesTo(draft, topic))
            ? Value
            : null;

    /// <summary>
    /// Whether an entry of the legacy AlterConfigs only repeats the cluster's minimum. That is no choice of
    /// an operator, because the request must list each config that is to stay.
    /// </summary>
    public static bool IsRepeated(MetadataImage image, ConfigResource resource, ConfigChange change) =>
        resource == ConfigResource.Cluster && change is { Name: Name, Value: { } value }
        && image.Configs(resource).Find(Name) == value;

    /// <summary>Call after a client's changes of configs, which may also repeat the present values.</summary>
    public static void OnAltered(
        MetadataDraft draft, ConfigResource resource, IEnumerable<ConfigChange> changes)
    {
        if (changes.FirstOrDefault(static it => it.Name == Name) is not { } change)
        {
            return;
        }
        if (resource.Type == ConfigResourceType.Topic)
        {
            var hasDefault =
                change.Operation == ConfigOperation.Delete && draft.Image.Configs(resource).ContainsKey(Name);
            draft.Set(Resource, draft.Image.Topic(resource.Name)!.Id.ToString(), hasDefault ? "" : null);
        }
        else if (resource == ConfigResource.Cluster && change.Operation != ConfigOperation.Delete)
        {
            var noted = draft.Image.Configs(Resource);
            foreach (var topic in draft.Image.Topics.Where(it => noted.ContainsKey($"{it.Id}")).ToList())
            {
                Withdraw(draft, topic);
            }
            draft.Set(Resource, ChosenKey, "");
        }
    }

    public static void Forget(MetadataDraft draft, TopicImage topic) =>
        draft.Set(Resource, topic.Id.ToString(), null);

    private static void Withdraw(MetadataDraft draft, TopicImage topic)
    {
        var own = ConfigResource.OfTopic(topic.Name);
        if (draft.Image.Configs(own).Find(Name) == Value)    // Kafka's controller may have changed it
        {
            draft.Set(own, Name, null);
        }
        Forget(draft, topic);
    }

    /// <summary>Replicas that are still being added do not count, as writes would wait for them.</summary>
    private static bool AppliesTo(MetadataDraft draft, TopicImage topic) =>
        topic.Partitions[0].Replicas.Count - topic.Partitions[0].AddingReplicas.Count >= ReplicaCount
        && !IsChosen(draft);

    private static bool IsChosen(MetadataDraft draft) =>
        !draft.Settings.ChoosesMinInSync
        || draft.Image.Configs(Resource).ContainsKey(ChosenKey)
        || draft.Image.Brokers.Any(
            it => draft.Image.Configs(BrokerConfigs.ResourceOf(it.Id)).ContainsKey(Name))
        || (draft.Image.Configs(ConfigResource.Cluster).Find(Name) is { } stored
            ? stored.Trim() != "1"
            : draft.Settings.MinInSyncReplicas != 1);
}
