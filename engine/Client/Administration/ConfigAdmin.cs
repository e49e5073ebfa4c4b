using System;
using System.Collections.Generic;
using System.Globalization;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Reads and changes settings. Requests about the settings of one broker go to that broker. All other
/// requests go to any broker.
/// </summary>
internal sealed class ConfigAdmin(ClusterClient cluster)
{
    private const sbyte Set = 0;
    private const sbyte Delete = 1;

    /// <summary>The settings to describe, or null for all.</summary>
    public List<string>? Keys { get; init; }

    /// <summary>Describes the settings of the resources, in the order of the names.</summary>
    public async EngineTask<AdminResult<IReadOnlyList<ConfigDescription>>> Describe(
        ConfigResourceKind kind, IReadOnlyList<string> names, long timeoutMs)
    {
        if (kind is not (ConfigResourceKind.Broker or ConfigResourceKind.BrokerLogger))
        {
            return await DescribeTogether(kind, names, timeoutMs);
        }
        var deadline = cluster.Shard.Now.PlusMs(timeoutMs);
        var described = new List<ConfigDescription>();
        foreach (var name in names)
        {
            var one = await DescribeTogether(kind, [name], LeftMs(deadline));
            if (!one.IsOk)
            {
                return one;
            }
            described.AddRange(one.Value);
        }
        return AdminResult<IReadOnlyList<ConfigDescription>>.Ok(described);
    }

    /// <summary>Applies all of the changes, or none (KIP-339).</summary>
    public async EngineTask<AdminResult<ConfigOutcome>> Alter(
        ConfigResourceKind kind, string name, IReadOnlyList<AlterConfigOp> changes, long timeoutMs)
    {
        var resource = new IncrementalAlterConfigsRequestAlterConfigsResource
        {
            ResourceType = (sbyte)kind,
            ResourceName = name,
        };
        foreach (var change in changes)
        {
            resource.Configs.Add(new IncrementalAlterConfigsRequestAlterableConfig
            {
                Name = change.Name,
                ConfigOperation = change.Value is null ? Delete : Set,
                Value = change.Value,
            });
        }
        var request = new IncrementalAlterConfigsRequest { Resources = [resource] };
        var outcome = await Send<IncrementalAlterConfigsResponse>(
            BrokerOf(kind, name), request, new RequestOptions(timeoutMs), isRepeatable: false);
        if (!outcome.TryResponse(out var response))
        {
            return NoResponse<ConfigOutcome, IncrementalAlterConfigsResponse>(BrokerOf(kind, name), outcome);
        }
        var told = response.Responses[0];
        return AdminResult<ConfigOutcome>.Ok(new ConfigOutcome(name, told.ErrorCode, told.ErrorMessage));
    }

    /// <summary>
    /// Lists the names of the resources of one kind (ListConfigResources), in ordinal order.
    /// </summary>
    public async EngineTask<AdminResult<IReadOnlyList<string>>> ListResources(
        ConfigResourceKind kind, long timeoutMs)
    {
        // Version 0 has no ResourceTypes field and always lists client metrics (KIP-1142).
        var hasKinds = kind != ConfigResourceKind.ClientMetrics;
        var request = new ListConfigResourcesRequest { ResourceTypes = hasKinds ? [(sbyte)kind] : [] };
        var terms = new RequestOptions(
            timeoutMs, VersionMin: (short)(hasKinds ? 1 : 0), VersionMax: (short)(hasKinds ? 1 : 0));
        var outcome =
            await cluster.SendToAny<ListConfigResourcesResponse>(request, terms, isRepeatable: true);
        if (!outcome.TryResponse(out var response))
        {
            return AdminResult<IReadOnlyList<string>>.NoResponse(outcome);
        }
        if (response.ErrorCode != ErrorCode.None)
        {
            return AdminResult<IReadOnlyList<string>>.Refused(response.ErrorCode);
        }
        var names = response.ConfigResources.ConvertAll(resource => resource.ResourceName);
        names.Sort(StringComparer.Ordinal);
        return AdminResult<IReadOnlyList<string>>.Ok(names);
    }

    /// <summary>Describes all names in one request. For broker resources, pass only one name.</summary>
    private async EngineTask<AdminResult<IReadOnlyList<ConfigDescription>>> DescribeTogether(
        ConfigResourceKind kind, IReadOnlyList<string> names, long timeoutMs)
    {
        var request = new DescribeConfigsRequest { IncludeSynonyms = true };
        foreach (var name in names)
        {
            request.Resources.Add(new DescribeConfigsRequestResource
            {
                ResourceType = (sbyte)kind,
                ResourceName = name,
                ConfigurationKeys = Keys,
            });
        }
        var broker = names.Count == 1 ? BrokerOf(kind, names[0]) : null;
        var terms = new RequestOptions(timeoutMs, VersionMin: 1);
        var outcome = await Send<DescribeConfigsResponse>(broker, request, terms, isRepeatable: true);
        return outcome.TryResponse(out var response)
            ? AdminResult<IReadOnlyList<ConfigDescription>>.Ok(response.Results.ConvertAll(Read))
            : NoResponse<IReadOnlyList<ConfigDescription>, DescribeConfigsResponse>(broker, outcome);
    }

    /// <summary>Sends to the given broker after finding its address, or to any broker if null.</summary>
    private async EngineTask<RequestOutcome<TResponse>> Send<TResponse>(
        NodeId? broker, IRequest request, RequestOptions terms, bool isRepeatable)
        where TResponse : class, IResponse<TResponse>
    {
        if (broker is not { } node)
        {
            return await cluster.SendToAny<TResponse>(request, terms, isRepeatable);
        }
        var deadline = cluster.Shard.Now.PlusMs(terms.TimeoutMs);
        if (!await cluster.FindBrokers(deadline))
        {
            return RequestOutcome<TResponse>.Failed(
                RequestStatus.Closed, reason: cluster.LastFailure ?? CloseReason.Timeout);
        }
        return await cluster.Send<TResponse>(node, request, terms with { TimeoutMs = LeftMs(deadline) });
    }

    /// <summary>
    /// Builds the result of a request that got no response. A broker that is missing from the metadata is
    /// reported as BROKER_NOT_AVAILABLE.
    /// </summary>
    private AdminResult<T> NoResponse<T, TResponse>(NodeId? broker, in RequestOutcome<TResponse> outcome)
        where T : class
        where TResponse : class, IResponse<TResponse>
    {
        var isNamed = broker is not { } node || cluster.Metadata.TryAddress(node, out _);
        return isNamed || cluster.Metadata.UpdatedAt is null
            ? AdminResult<T>.NoResponse(outcome)
            : AdminResult<T>.Failed(ErrorCode.BrokerNotAvailable, $"the cluster has no broker {broker} now");
    }

    private long LeftMs(Instant deadline) => Math.Max(1, deadline.MsSince(cluster.Shard.Now));

    /// <summary>Returns the broker that must receive the request, or null if any broker can.</summary>
    public static NodeId? BrokerOf(ConfigResourceKind kind, string name) =>
        kind is ConfigResourceKind.Broker or ConfigResourceKind.BrokerLogger
            && int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            ? new NodeId(id)
            : null;

    private static ConfigDescription Read(DescribeConfigsResponseResult result) => new(
        result.ResourceName,
        result.ErrorCode,
        result.ErrorMessage,
        result.Configs.ConvertAll(entry => new DescribedConfig(
            entry.Name, entry.Value, (DescribedConfigSource)entry.ConfigSource, entry.ReadOnly,
            entry.IsSensitive)
        {
            Synonyms = entry.Synonyms.ConvertAll(synonym =>
                new DescribedConfigSynonym(
                    synonym.Name, synonym.Value, (DescribedConfigSource)synonym.Source)),
        }));
}

/// <summary>The types of resources that have settings. The numbers are Kafka's.</summary>
public enum ConfigResourceKind : sbyte
{
    Topic = 2,

    /// <summary>A broker, named by node id. The empty name means the cluster-wide defaults.</summary>
    Broker = 4,

    /// <summary>The log levels of a broker, named by node id (KIP-412).</summary>
    BrokerLogger = 8,

    /// <summary>A subscription to client metrics (KIP-714).</summary>
    ClientMetrics = 16,

    Group = 32,
}

/// <summary>A change to one setting. A null value deletes the override.</summary>
public readonly record struct AlterConfigOp(string Name, string? Value);

/// <summary>The result of changing the settings of one resource.</summary>
public sealed record ConfigOutcome(string Name, ErrorCode Error, string? Message);
