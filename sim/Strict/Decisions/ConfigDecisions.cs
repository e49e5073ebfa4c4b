using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Client;
using Testbed.Node.Controller;
using Testbed.Sim.Oracles;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>
/// The model of AlterConfigs and IncrementalAlterConfigs (KIP-339). It knows the effect of each change, and
/// the validity of the values in <see cref="ConfigSample"/>.
/// </summary>
internal sealed class ConfigDecisions(JudgedStep step, ConfigResource resource)
{
    private const string Minimum = "min.insync.replicas";

    private readonly List<(bool Applies, ErrorCode Error)> _refusals = [];
    private readonly SortedDictionary<string, string> _configs =
        new(step.Before.Configs(resource), StringComparer.Ordinal);

    public static void Judge(JudgedStep step)
    {
        switch (step.Request, step.Response)
        {
            case (IncrementalAlterConfigsRequest request, IncrementalAlterConfigsResponse response):
                Judge(
                    step,
                    request.Resources.ConvertAll(Increment),
                    response.Responses.ConvertAll(static it => it.ErrorCode),
                    request.ValidateOnly);
                break;
            case (AlterConfigsRequest request, AlterConfigsResponse response):
                Judge(
                    step,
                    request.Resources.ConvertAll(it => Replacement(step.Before, it)),
                    response.Responses.ConvertAll(static it => it.ErrorCode),
                    request.ValidateOnly);
                break;
            default:
                break;
        }
    }

    /// <summary>Returns the resource whose ACLs protect the configs, and the error of a denial.</summary>
    public static (AclResource Type, string Name, ErrorCode Denial) GuardOf(ConfigResource resource) =>
        resource.Type switch
        {
            ConfigResourceType.Topic =>
                (AclResource.Topic, resource.Name, ErrorCode.TopicAuthorizationFailed),
            ConfigResourceType.Group =>
                (AclResource.Group, resource.Name, ErrorCode.GroupAuthorizationFailed),
            _ => (AclResource.Cluster, Acl.ClusterName, ErrorCode.ClusterAuthorizationFailed),
        };

    private static Alteration Increment(IncrementalAlterConfigsRequestAlterConfigsResource entry) => new(
        new((ConfigResourceType)entry.ResourceType, entry.ResourceName),
        entry.Configs.ConvertAll(it => new Change(it.Name, (ConfigOperation)it.ConfigOperation, it.Value)));

    private static Alteration Replacement(MetadataImage image, AlterConfigsRequestResource entry)
    {
        var resource = new ConfigResource((ConfigResourceType)entry.ResourceType, entry.ResourceName);
        var unlisted = image.Configs(resource).Keys.Except(entry.Configs.Select(static it => it.Name));
        return new(resource,
        [
            .. unlisted.Select(static name => new Change(name, ConfigOperation.Delete, null)),
            .. entry.Configs.Select(static it => new Change(it.Name, ConfigOperation.Set, it.Value)),
        ])
        {
            IsReplacement = true,
        };
    }

    private static void Judge(JudgedStep step, List<Alteration> all, List<ErrorCode> errors, bool isTrial)
    {
        var expected = new SortedDictionary<ConfigResource, SortedDictionary<string, string>>();
        foreach (var (resource, configs) in step.Before.AllConfigs.Where(IsOfClients))
        {
            expected.Add(resource, new(configs, StringComparer.Ordinal));
        }
        step.Require(errors.Count == all.Count, "each resource must have a result");
        foreach (var (alteration, error) in all.Zip(errors))
        {
            var model = new ConfigDecisions(step, alteration.Resource);
            var isRepeated = all.Count(it => it.Resource == alteration.Resource) > 1;
            if (model.TryAlter(alteration.Changes, isRepeated, error) && !isTrial)
            {
                expected[alteration.Resource] = model._configs;
                RemoveDefaults(step, alteration, expected);
            }
        }
        step.RequireSame(
            "the metadata",
            expected.SelectMany(static it => LinesOf(it.Key, it.Value)),
            step.After.AllConfigs.Where(IsOfClients).SelectMany(static it => LinesOf(it.Key, it.Value)));
    }

    /// <summary>
    /// The cluster's min.insync.replicas replaces the value that topics have got by default, unless a legacy
    /// request only repeats it.
    /// </summary>
    private static void RemoveDefaults(
        JudgedStep step,
        Alteration alteration,
        SortedDictionary<ConfigResource, SortedDictionary<string, string>> expected)
    {
        var old = alteration.IsReplacement ? step.Before.Configs(ConfigResource.Cluster).Find(Minimum) : null;
        if (alteration.Resource == ConfigResource.Cluster && alteration.Changes.Exists(
            it => it is { Name: Minimum, Operation: ConfigOperation.Set } && it.Value != old))
        {
            var noted = step.Before.Configs(DefaultMinimum.Resource);
            foreach (var topic in step.Before.Topics.Where(it => noted.ContainsKey($"{it.Id}")))
            {
                expected[ConfigResource.OfTopic(topic.Name)].Remove(Minimum);
            }
        }
    }

    private static IEnumerable<string> LinesOf(
        ConfigResource owner, IEnumerable<KeyValuePair<string, string>> configs) =>
        configs.Select(it => $"{owner.Type} '{owner.Name}' {it.Key}={it.Value}");

    /// <summary><see cref="UnaskedChanges"/> judges the folders of tiered topics.</summary>
    private static bool IsOfClients<T>(KeyValuePair<ConfigResource, T> configs) =>
        ImageFacts.IsOfClients(configs.Key);

    private bool TryAlter(List<Change> changes, bool isRepeated, ErrorCode error)
    {
        var (type, name, denial) = GuardOf(resource);
        var isDenied = step.IsDenied(AclOperation.AlterConfigs, type, name, error == denial);
        step.Require(isDenied || error != denial, "the ACLs allow the change");
        var isNamed = resource.Type switch
        {
            ConfigResourceType.Broker =>
                resource.Name.Length == 0 || step.Before.Brokers.Any(it => $"{it.Id}" == resource.Name),
            ConfigResourceType.Topic or ConfigResourceType.Group or ConfigResourceType.ClientMetrics =>
                resource.Name.Length > 0,
            _ => false,
        };
        var hasTwins = changes.DistinctBy(static it => it.Name).Count() < changes.Count;
        var isTopic = resource.Type == ConfigResourceType.Topic;
        changes.ForEach(change => Apply(change, error));
        return step.Expect(
            error,
            [
                (isRepeated || hasTwins || !isNamed, ErrorCode.InvalidRequest),
                (isDenied, denial),
                (isTopic && step.Before.Topic(resource.Name) is null, ErrorCode.UnknownTopicOrPartition),
                (Number(ConfigSample.MinLag) > Number(ConfigSample.MaxLag), ErrorCode.InvalidConfig),
                (isTopic && BreaksTiers(), ErrorCode.InvalidConfig),
                .. _refusals,
            ]);
    }

    private void Apply(Change change, ErrorCode error)
    {
        var isDeletion = change.Operation == ConfigOperation.Delete;
        var isGuarded = resource.Type == ConfigResourceType.Broker && change.Name == Minimum
            && ImageFacts.HasElr(step.Before) && (isDeletion || resource != ConfigResource.Cluster);
        _refusals.Add((isGuarded, ErrorCode.InvalidConfig));
        var isFatal = change is { Name: "retention.ms", Value: "1" };
        _refusals.Add((isFatal && step.IsProtected(resource.Name), ErrorCode.PolicyViolation));
        if (isDeletion)
        {
            if (_configs.Remove(change.Name) && change.Name == Minimum && HasDefaultMinimum())
            {
                _configs[Minimum] = "2";
            }
            return;
        }
        if (change.Value is not { } value || (sbyte)change.Operation is < 0 or > 3)
        {
            _refusals.Add((true, ErrorCode.InvalidRequest));
            return;
        }
        var sample = ConfigSample.Find(resource.Type, change.Name);
        var old = Elements(_configs.GetValueOrDefault(change.Name) ?? sample?.List ?? "");
        _configs[change.Name] = change.Operation switch
        {
            ConfigOperation.Append => string.Join(',', old.Union(Elements(value))),
            ConfigOperation.Subtract => string.Join(',', old.Except(Elements(value))),
            _ => value,
        };
        if (sample?.Has(value) != true)
        {
            _refusals.Add((error is ErrorCode.InvalidConfig or ErrorCode.InvalidRequest, error));
            return;
        }
        _refusals.Add(
            (change.Operation != ConfigOperation.Set && sample.List is null, ErrorCode.InvalidConfig));
        _refusals.Add((Elements(_configs[change.Name]).Any(sample.Invalid.Contains), sample.Error));
    }

    /// <summary>Whether the topic has the default now, or would get it as a new topic.</summary>
    private bool HasDefaultMinimum() =>
        resource.Type == ConfigResourceType.Topic && step.Before.Topic(resource.Name) is { } topic
        && (step.Before.Configs(DefaultMinimum.Resource).ContainsKey($"{topic.Id}")
            || (topic.Partitions[0].Replicas.Except(topic.Partitions[0].AddingReplicas).Count() >= 3
                && !TopicDecisions.IsMinimumChosen(step)));

    private bool BreaksTiers() => _configs.GetValueOrDefault("remote.storage.enable") == "true"
        ? _configs.GetValueOrDefault("cleanup.policy", "").Contains("compact", StringComparison.Ordinal)
        : TieredTopics.IsEnabledIn(step.Before.Configs(resource))
            && _configs.GetValueOrDefault("remote.log.delete.on.disable") != "true";

    private long? Number(string name) =>
        long.TryParse(_configs.GetValueOrDefault(name), CultureInfo.InvariantCulture, out var it) ? it : null;

    private static string[] Elements(string list) => list.Split(',', StringSplitOptions.RemoveEmptyEntries);

    private sealed record Alteration(ConfigResource Resource, List<Change> Changes)
    {
        public bool IsReplacement { get; init; }
    }

    private sealed record Change(string Name, ConfigOperation Operation, string? Value);
}
