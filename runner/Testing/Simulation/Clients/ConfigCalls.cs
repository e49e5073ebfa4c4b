using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka.Admin;
using Testbed.Client;

namespace Testbed.Testing.Simulation;

/// <summary>The calls of a simulated admin client that read and change settings.</summary>
internal sealed class ConfigCalls(AdminCalls calls)
{
    public async Task<List<DescribeConfigsResult>> Describe(
        IEnumerable<ConfigResource> resources, TimeSpan? timeout)
    {
        var reports = await calls.ForEach(
            resources,
            timeout,
            (resource, ms) => calls.Admin.DescribeConfigs(KindOf(resource), [resource.Name], ms),
            static (resource, result) => Report(resource, AdminCalls.ValueOf(result)[0]),
            static all =>
                all.Exists(static one => one.Error.IsError) ? new DescribeConfigsException(all) : null);
        return reports.ConvertAll(static one =>
            new DescribeConfigsResult { ConfigResource = one.ConfigResource, Entries = one.Entries });
    }

    public async Task<List<IncrementalAlterConfigsResult>> Alter(
        Dictionary<ConfigResource, List<ConfigEntry>> configs, TimeSpan? timeout)
    {
        var reports = await calls.ForEach(
            configs.Select(static one => (Resource: one.Key, Changes: one.Value.ConvertAll(Change))),
            timeout,
            (one, ms) => calls.Admin.AlterConfigs(KindOf(one.Resource), one.Resource.Name, one.Changes, ms),
            static (one, result) => new IncrementalAlterConfigsReport
            {
                ConfigResource = one.Resource,
                Error = AdminCalls.ValueOf(result).Error.ToConfluent(result.Value!.Message),
            },
            static all => all.Exists(static one => one.Error.IsError)
                ? new IncrementalAlterConfigsException(all)
                : null);
        return reports.ConvertAll(
            static one => new IncrementalAlterConfigsResult { ConfigResource = one.ConfigResource });
    }

    private static ConfigResourceKind KindOf(ConfigResource resource) =>
        resource.Type == ResourceType.Group ? ConfigResourceKind.Group : (ConfigResourceKind)resource.Type;

    private static AlterConfigOp Change(ConfigEntry entry) => entry.IncrementalOperation switch
    {
        AlterConfigOpType.Set => new AlterConfigOp(entry.Name, entry.Value),
        AlterConfigOpType.Delete => new AlterConfigOp(entry.Name, null),
        var other => throw SimulatedAdmin.Unsupported($"the operation {other}; set the whole value"),
    };

    private static DescribeConfigsReport Report(ConfigResource resource, ConfigDescription found) => new()
    {
        ConfigResource = resource,
        Error = found.Error.ToConfluent(found.Message),
        Entries = found.Entries.ToDictionary(static one => one.Name, static one => new ConfigEntryResult
        {
            Name = one.Name,
            Value = one.Value,
            Source = (ConfigSource)one.Source,
            IsDefault = one.IsDefault,
            IsReadOnly = one.IsReadOnly,
            IsSensitive = one.IsSensitive,
            Synonyms = [],
        }),
    };
}
