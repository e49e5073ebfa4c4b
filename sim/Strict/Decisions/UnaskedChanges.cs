using System.Linq;
using Testbed.Node.Controller;
using Testbed.Wire;

namespace Testbed.Sim.Oracles;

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
                || api is >= ApiKey.CreateDelegationToken and <= ApiKey.ExpireDelegationToken,
            "the delegation tokens must stay");
        step.Require(
            before.Quotas == after.Quotas || api is ApiKey.AlterClientQuotas, "the quotas must stay");
        step.Require(
            before.Features == after.Features || api is ApiKey.UpdateFeatures, "the levels must stay");
        step.Require(
            before.NextProducerId == after.NextProducerId || api is ApiKey.AllocateProducerIds,
            "the next producer id must stay");
        if (api is not (ApiKey.AlterConfigs or ApiKey.IncrementalAlterConfigs))
        {
            JudgeConfigs(step);
        }
    }

    /// <summary>Topics come and go with their configs. ELR needs a change of min.insync.replicas.</summary>
    private static void JudgeConfigs(JudgedStep step)
    {
        foreach (var resource in step.Before.AllConfigs.Concat(step.After.AllConfigs).Select(it => it.Key))
        {
            var (old, now) = (step.Before.Configs(resource), step.After.Configs(resource));
            var isTopic = resource.Type == ConfigResourceType.Topic;
            if (isTopic && step.After.Topic(resource.Name) is null)
            {
                step.Require(now.IsEmpty, "a deleted topic must lose its configs");
            }
            else if (old != now && !(isTopic && step.Before.Topic(resource.Name) is null))
            {
                step.Require(
                    step.Request?.ApiKey == ApiKey.UpdateFeatures
                        && resource.Type == ConfigResourceType.Broker
                        && old.Remove("min.insync.replicas").SequenceEqual(now.Remove("min.insync.replicas")),
                    $"the configs of {resource} must stay");
            }
        }
    }
}
