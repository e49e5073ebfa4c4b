using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests;

/// <summary>
/// Handles DescribeConfigs, versions 0 to 4, for topics, groups, client metrics, this broker and the
/// cluster-wide broker defaults (KIP-133, KIP-226, KIP-569).
/// </summary>
internal sealed class DescribeConfigsHandler(NodeContext node) : RequestHandler<DescribeConfigsRequest>
{
    private const int EntriesPerTopic = 40;    // about

    private int EntriesMax => (int)long.Min(
        Limits.ConfigEntriesPerResponse, node.Shard.Memory.CacheBytes / MemoryBudget.EntryBytes);

    private AdminError TooMany => field ??= new(
        ErrorCode.PolicyViolation,
        $"one response has at most {EntriesMax} settings of groups "
            + "and of resources that are named repeatedly; name each once, and fewer groups at a time");

    protected override void Handle(Exchange exchange, DescribeConfigsRequest request)
    {
        var topics = new DescribedConfigs();
        if (node.LongWork.IsLong((long)request.Resources.Count * EntriesPerTopic))
        {
            var steps = Prepare(exchange.Version, request, topics);
            node.LongWork.Add(exchange, steps, () => Respond(exchange, request, topics));
        }
        else
        {
            Respond(exchange, request, topics);
        }
    }

    /// <summary>Describes each topic once. The <see cref="ConfigAllowance"/> bounds all other work.</summary>
    private IEnumerable<int> Prepare(short version, DescribeConfigsRequest request, DescribedConfigs topics)
    {
        var named = request.Resources.Where(static it => it.ResourceType == (sbyte)ConfigResourceType.Topic);
        foreach (var resource in named.DistinctBy(static it => it.ResourceName))
        {
            Describe(resource, version, request, topics, out _);
            yield return EntriesPerTopic;
        }
    }

    private void Respond(Exchange exchange, DescribeConfigsRequest request, DescribedConfigs topics)
    {
        var response = new DescribeConfigsResponse();
        var allowance = new ConfigAllowance(EntriesMax);
        foreach (var resource in request.Resources)
        {
            var named = new ConfigResource((ConfigResourceType)resource.ResourceType, resource.ResourceName);
            var error = AdminError.Denial(exchange.Access, named)
                ?? (allowance.Admits(named) ? null : TooMany);
            var entryCount = 0;
            response.Results.Add(error is null
                ? Describe(resource, exchange.Version, request, topics, out entryCount)
                : Refused(resource, error));
            allowance.OnDescribed(entryCount);    // an entry that the keys leave out has taken its time too
        }
        if (request is { Changes: [_, ..], Resources: [var first] }
            && response.Results[0].ErrorCode == ErrorCode.None)
        {
            var changed = new ConfigResource((ConfigResourceType)first.ResourceType, first.ResourceName);
            _ = RespondWithPreview(exchange, changed, request.Changes, response);
            return;
        }
        exchange.Respond(response);
    }

    /// <summary>A topic that the user may not see keeps its name secret.</summary>
    private async EngineTask RespondWithPreview(
        Exchange exchange,
        ConfigResource resource,
        List<DescribeConfigsRequestChange> changes,
        DescribeConfigsResponse response)
    {
        var (preview, access) = (new DeletionPreview(node, resource, changes), exchange.Access);
        var isOfTopic = resource.Type == ConfigResourceType.Topic;
        response.HasPreview = preview.IsPossible && (isOfTopic
            ? access.Has(AclOperation.AlterConfigs, AclResource.Topic, resource.Name)
            : access.Has(AclOperation.AlterConfigs, AclResource.Cluster));
        response.Deletions = response.HasPreview ? await preview.Run() : [];
        foreach (var deletion in response.Deletions)
        {
            var isSeen = isOfTopic || access.Has(AclOperation.Describe, AclResource.Topic, deletion.Topic);
            deletion.Topic = isSeen ? deletion.Topic : "";
        }
        exchange.Respond(response);
    }

    private static DescribeConfigsResponseResult Refused(
        DescribeConfigsRequestResource resource, AdminError error) => new()
    {
        ResourceType = resource.ResourceType,
        ResourceName = resource.ResourceName,
        ErrorCode = error.Code,
        ErrorMessage = error.Message,
    };

    private DescribeConfigsResponseResult Describe(
        DescribeConfigsRequestResource resource,
        short version,
        DescribeConfigsRequest request,
        DescribedConfigs topics,
        out int entryCount)
    {
        entryCount = 0;
        var result = new DescribeConfigsResponseResult
        {
            ResourceType = resource.ResourceType,
            ResourceName = resource.ResourceName,
            ErrorMessage = "",
        };
        var entries = Entries(resource, out var error);
        if (error is not null)
        {
            result.ErrorCode = error.Code;
            result.ErrorMessage = error.Code == ErrorCode.UnknownTopicOrPartition ? null : error.Message;
            return result;
        }
        var listed =
            MetadataVersions.Listed(node.Image, entries).Select(it => ToResponse(it, version, request));
        var all = resource.ResourceType == (sbyte)ConfigResourceType.Topic
            ? topics.Of(node, resource.ResourceName, listed)
            : [.. listed];

        // A null or empty key list requests all configs.
        var keys = resource.ConfigurationKeys?.ToHashSet(StringComparer.Ordinal);
        result.Configs = keys is { Count: > 0 } ? all.FindAll(it => keys.Contains(it.Name)) : all;
        entryCount = all.Count;
        return result;
    }

    private IEnumerable<ConfigEntry> Entries(DescribeConfigsRequestResource resource, out AdminError? error)
    {
        var type = (ConfigResourceType)resource.ResourceType;
        var own = node.Image.Configs(new ConfigResource(type, resource.ResourceName));
        switch (type)
        {
            case ConfigResourceType.Topic:
                error = TopicError(resource.ResourceName);
                return ConfigEntries.OfTopic(own, node.Values);
            case ConfigResourceType.Broker when resource.ResourceName.Length == 0:
                error = null;
                return ConfigEntries.OfAllBrokers(own);
            case ConfigResourceType.Broker:
                error = AdminError.OfOtherBroker(node.Settings.NodeId, resource.ResourceName);
                return ConfigEntries.OfBroker(node.Values).Select(WithDefaultFactor);
            case ConfigResourceType.BrokerLogger:
                error = AdminError.OfOtherBroker(node.Settings.NodeId, resource.ResourceName);
                return node.Loggers.Entries;
            case ConfigResourceType.Group or ConfigResourceType.ClientMetrics
                when resource.ResourceName.Length == 0:
                error = new AdminError(ErrorCode.InvalidRequest, "name the group or subscription");
                return [];
            case ConfigResourceType.Group:
                error = null;
                return ConfigEntries.OfGroup(own, node.Values);
            case ConfigResourceType.ClientMetrics:
                error = null;
                return ConfigEntries.OfClientMetrics(own, node.Values);
            default:
                error = new AdminError(
                    ErrorCode.InvalidRequest,
                    $"resource type {resource.ResourceType} has no settings here; "
                    + "ask for topics (2), brokers (4), loggers (8), client metrics (16) or groups (32)");
                return [];
        }
    }

    /// <summary>Some tools read default.replication.factor, and create their topics with it.</summary>
    private ConfigEntry WithDefaultFactor(ConfigEntry entry) =>
        entry.Name == Setting.Controller.DefaultReplicationFactor.Name
        && entry.Source == ConfigSource.DefaultConfig
            ? entry with { Value = $"{ReplicaGrowth.FactorIn(node.Image)}" }
            : entry;

    private AdminError? TopicError(string name)
    {
        if (TopicNames.Problem(name) is { } problem)
        {
            return new AdminError(ErrorCode.InvalidTopicException, problem);
        }
        return node.Image.Topic(name) is null
            ? new AdminError(ErrorCode.UnknownTopicOrPartition, TopicNames.Missing(name))
            : null;
    }

    private static DescribeConfigsResponseResourceResult ToResponse(
        ConfigEntry entry, short version, DescribeConfigsRequest request)
    {
        var reply = new DescribeConfigsResponseResourceResult
        {
            Name = entry.Name,
            Value = entry.IsSensitive ? null : entry.Value,
            ReadOnly = entry.IsReadOnly,
            IsDefault = version == 0 && entry.Source == ConfigSource.DefaultConfig,
            ConfigSource = (sbyte)entry.Source,
            IsSensitive = entry.IsSensitive,
            ConfigType = (sbyte)entry.Type,
            Documentation = entry.Source == ConfigSource.DynamicBrokerLoggerConfig ? ""
                : request.IncludeDocumentation ? SettingDocumentation.Of(entry.Name)
                : null,
        };
        foreach (var synonym in request.IncludeSynonyms ? entry.Synonyms : [])
        {
            reply.Synonyms.Add(new DescribeConfigsResponseSynonym
            {
                Name = synonym.Name,
                Value = synonym.Value,
                Source = (sbyte)synonym.Source,
            });
        }
        return reply;
    }
}

/// <summary>
/// Limits the config entries in one DescribeConfigs response. The first mention of each topic is exempt, so
/// that all topics can be described. Without a limit, a small request could cause a huge response by
/// repeating resources or by naming groups, which need not exist.
/// </summary>
/// <param name="entriesMax">The number of counted entries after which further resources are rejected.</param>
internal sealed class ConfigAllowance(int entriesMax)
{
    private readonly SortedSet<string> _topics = new(StringComparer.Ordinal);
    private int _entriesLeft = entriesMax;
    private bool _isCounted;

    /// <summary>
    /// Whether the response may include this resource. Call it once for each requested resource.
    /// </summary>
    public bool Admits(ConfigResource resource)
    {
        _isCounted = resource.Type != ConfigResourceType.Topic || !_topics.Add(resource.Name);
        return !_isCounted || _entriesLeft > 0;
    }

    /// <summary>Counts the entries of the resource last passed to <see cref="Admits"/>.</summary>
    public void OnDescribed(int entries) => _entriesLeft -= _isCounted ? entries : 0;
}
