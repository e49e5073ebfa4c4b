using System.Linq;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>
/// Checks that a decision leaves alone the parts of the metadata that belong to other APIs.
/// </summary>
internal static class UnaskedChanges
{
    public static void Judge(JudgedStep step)
    {
        var (before, after, api) = (step.Before, step.After, step.Request?.ApiKey);
        if (before.FeatureLevel(Features.MetadataVersion) == 0)
        {
            return;    // the first records of a cluster
        }
        var (old, now) = (before.Security, after.Security);
        step.Require(
            old.AccessControlEntries == now.AccessControlEntries
                || api is ApiKey.CreateAcls or ApiKey.DeleteAcls,
            "the ACLs must stay");
        step.Require(
            old.ScramCredentials == now.ScramCredentials || api is ApiKey.AlterUserScramCredentials,
            "the credentials must stay");
        step.Require(
            old.DelegationTokens == now.DelegationTokens
                || api is (>= ApiKey.CreateDelegationToken and <= ApiKey.ExpireDelegationToken)
                    or ApiKey.AlterUserScramCredentials,
            "the delegation tokens must stay");
        step.Require(
            before.Quotas == after.Quotas || api is ApiKey.AlterClientQuotas, "the quotas must stay");
        step.Require(
            before.Features == after.Features || api is ApiKey.UpdateFeatures
                || before.Features.Remove(Features.TieredStorage)
                    .SequenceEqual(after.Features.Remove(Features.TieredStorage)),
            "the levels must stay");
        JudgeFolders(step);
        step.Require(
            before.NextProducerId == after.NextProducerId || api is ApiKey.AllocateProducerIds,
            "the next producer id must stay");
        if (api is not (ApiKey.AlterConfigs or ApiKey.IncrementalAlterConfigs))
        {
            JudgeConfigs(step);
        }
    }

    /// <summary>A topic has one folder in the object store for as long as it is tiered.</summary>
    private static void JudgeFolders(JudgedStep step)
    {
        var (before, after) = (step.Before, step.After);
        var tiered = after.AllConfigs.Where(static it => TieredTopics.IsEnabledIn(it.Value))
            .Select(it => after.Topic(it.Key.Name)!.Id).ToList();
        var isCopy = step.Request is UpdateFeaturesRequest { StoreRole: StoreDecision.Copy };
        var cluster = TieredTopics.ClusterFolder(isCopy ? after : before)
            ?? TieredTopics.ClusterFolder(after);
        step.Require(
            before.Configs(StoreLedger.Resource) == after.Configs(StoreLedger.Resource)
                || before.Configs(TieredTopics.Resource) != after.Configs(TieredTopics.Resource)
                || step.Request is UpdateFeaturesRequest { StoreRole.Length: > 0 }
                || (step.Request is AlterPartitionRequest change
                    && change.LedgerBefore == new StoreLedger(before)[change.LedgerKey]),
            "the ledger of the store must stay");
        step.Require(
            after.Configs(TieredTopics.Resource).Count == tiered.Count + (cluster is null ? 0 : 1)
                && TieredTopics.ClusterFolder(after) == cluster
                && tiered.TrueForAll(id => TieredTopics.FolderName(after, id) is { } name
                    && name == (TieredTopics.FolderName(before, id) ?? name)),
            "exactly the tiered topics must have their folders");
        step.Require(
            after.FeatureLevel(Features.TieredStorage) == int.Min(1, tiered.Count),
            "the feature of tiered storage must be on exactly while a topic is tiered");
    }

    /// <summary>
    /// Topics come and go with their configs. ELR needs a change of min.insync.replicas, and a topic that has
    /// grown to three replicas gets a higher one.
    /// </summary>
    private static void JudgeConfigs(JudgedStep step)
    {
        var resources = step.Before.AllConfigs.Concat(step.After.AllConfigs).Select(static it => it.Key);
        foreach (var resource in resources.Where(ImageFacts.IsOfClients))
        {
            var (old, now) = (step.Before.Configs(resource), step.After.Configs(resource));
            var isTopic = resource.Type == ConfigResourceType.Topic;
            if (isTopic && step.After.Topic(resource.Name) is null)
            {
                step.Require(now.IsEmpty, "a deleted topic must lose its configs");
            }
            else if (old != now && !(isTopic && step.Before.Topic(resource.Name) is null))
            {
                var hasGrown = isTopic && step.Request is null
                    && ImageFacts.MinInSync(step.After, resource.Name)
                        >= ImageFacts.MinInSync(step.Before, resource.Name)
                    && step.After.Topic(resource.Name)!.Partitions.All(
                        static it => it is { IsReassigned: false, Replicas.Count: >= 3 });
                var hasElr = step.Request?.ApiKey == ApiKey.UpdateFeatures
                    && resource.Type == ConfigResourceType.Broker;
                step.Require(
                    (hasGrown || hasElr)
                        && old.Remove("min.insync.replicas").SequenceEqual(now.Remove("min.insync.replicas")),
                    $"the configs of {resource} must stay");
            }
        }
    }
}
