using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Moves;
using Testbed.Maintenance.Procedures;
using Testbed.Maintenance.Queries;
using Testbed.Node.Controller;
using Testbed.Sim.Clusters;
using Testbed.Wire;

namespace Testbed.Sim.Runs;

/// <summary>Sets throttles as an operator would, and finds those that a procedure has not put back.</summary>
internal sealed class OperatorThrottles(Cluster cluster)
{
    private const string Rate = "40000000";
    private const string List = "0:1";

    private readonly List<(ConfigResource Resource, string Name, string Value)> _set = [];

    public async EngineTask Set(Admin admin, string topic)
    {
        var broker = $"{cluster.Brokers.First()}";
        await Set(admin, new(ConfigResourceType.Broker, broker), ReassignmentThrottles.LeaderRate, Rate);
        await Set(admin, ConfigResource.OfTopic(topic), ReassignmentThrottles.Followers, List);
    }

    /// <summary>Returns a throttle that differs from the operator's, or null.</summary>
    public string? Changed()
    {
        var image = cluster.NewestMetadata;
        var lost = _set.Where(it => image.Configs(it.Resource).Find(it.Name) != it.Value)
            .Select(static it => $"{it.Name} of {it.Resource.Name}");
        var left =
            from resource in image.AllConfigs
            from it in resource.Value
            where it.Value == $"{new ProcedureOptions().ThrottleBytesPerSecond}"
                || it.Value.Contains(TemporaryThrottles.Mark, StringComparison.Ordinal)
            select $"{it.Key} of {resource.Key.Name}";
        return lost.Concat(left).FirstOrDefault();
    }

    private async EngineTask Set(Admin admin, ConfigResource resource, string name, string value)
    {
        var kind =
            resource.Type == ConfigResourceType.Topic ? ConfigResourceKind.Topic : ConfigResourceKind.Broker;
        var result =
            await admin.AlterConfigs(kind, resource.Name, [new(name, value)], ClusterQueries.TimeoutMs);
        if (result.Value is { Error: ErrorCode.None })
        {
            _set.Add((resource, name, value));
        }
    }
}
