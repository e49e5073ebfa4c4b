using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Settings;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// Handles AlterConfigs and IncrementalAlterConfigs (KIP-339). The changes to each resource are applied all
/// or none.
/// </summary>
internal static class ConfigAlteration
{
    public static IncrementalAlterConfigsResponse Respond(
        MetadataDraft draft, IncrementalAlterConfigsRequest request)
    {
        var response = new IncrementalAlterConfigsResponse();
        var named = request.Resources.ToLookup(static it => (it.ResourceType, it.ResourceName));
        foreach (var entry in request.Resources)
        {
            var resource = new ConfigResource((ConfigResourceType)entry.ResourceType, entry.ResourceName);
            var isTwice = named[(entry.ResourceType, entry.ResourceName)].Count() > 1;
            var changes = entry.Configs.ConvertAll(static config =>
                new ConfigChange(config.Name, (ConfigOperation)config.ConfigOperation, config.Value));
            var error = Alter(draft, resource, isTwice, changes, choices: changes);
            response.Responses.Add(new IncrementalAlterConfigsResponseAlterConfigsResourceResponse
            {
                ResourceType = entry.ResourceType,
                ResourceName = entry.ResourceName,
                ErrorCode = error?.Code ?? ErrorCode.None,
                ErrorMessage = error?.Message,
            });
        }
        TieredTopics.Tidy(draft);
        return response;
    }

    /// <summary>
    /// Handles the legacy AlterConfigs, which deletes every config that the request does not list.
    /// </summary>
    public static AlterConfigsResponse Respond(MetadataDraft draft, AlterConfigsRequest request)
    {
        var response = new AlterConfigsResponse();
        var named = request.Resources.ToLookup(static it => (it.ResourceType, it.ResourceName));
        foreach (var entry in request.Resources)
        {
            var resource = new ConfigResource((ConfigResourceType)entry.ResourceType, entry.ResourceName);
            var isTwice = named[(entry.ResourceType, entry.ResourceName)].Count() > 1;
            var names = entry.Configs.Select(static config => config.Name).ToList();
            List<ConfigChange> changes =
            [
                .. draft.Image.Configs(resource).Keys.Except(names)
                    .Select(static name => new ConfigChange(name, ConfigOperation.Delete, null)),
                .. entry.Configs.Select(static config =>
                    new ConfigChange(config.Name, ConfigOperation.Set, config.Value)),
            ];
            var choices = changes.FindAll(it => !DefaultMinimum.IsRepeated(draft.Image, resource, it));
            var error = Alter(draft, resource, isTwice, changes, choices);
            response.Responses.Add(new AlterConfigsResponseResourceResponse
            {
                ResourceType = entry.ResourceType,
                ResourceName = entry.ResourceName,
                ErrorCode = error?.Code ?? ErrorCode.None,
                ErrorMessage = error?.Message,
            });
        }
        TieredTopics.Tidy(draft);
        return response;
    }

    private static AdminError? Alter(
        MetadataDraft draft,
        ConfigResource resource,
        bool isNamedTwice,
        List<ConfigChange> changes,
        List<ConfigChange> choices)
    {
        if (isNamedTwice)
        {
            return new AdminError(ErrorCode.InvalidRequest, "Each resource must appear at most once.");
        }
        if (changes.DistinctBy(static change => change.Name).Count() != changes.Count)
        {
            return new AdminError(ErrorCode.InvalidRequest, "Error due to duplicate config keys");
        }
        if (resource is { Type: ConfigResourceType.Topic, Name: "" })
        {
            return new AdminError(ErrorCode.InvalidRequest, "Default topic resources are not allowed.");
        }
        if ((AdminError.Denial(draft.Access, resource) ?? ConfigRules.Problem(draft.Image, resource))
            is { } problem)
        {
            return problem;
        }
        var records = new List<ConfigRecord>();
        foreach (var change in changes)
        {
            if (Decide(draft, resource, change, records) is { } error)
            {
                return error;
            }
        }
        if (Conflict(draft, resource, records) is { } conflict)
        {
            return conflict;
        }
        var (before, firstRecord) = (draft.Image.Copy(), draft.Records.Count);
        draft.Add(records);
        DefaultMinimum.OnAltered(draft, resource, choices);
        if (resource.Type == ConfigResourceType.Topic)
        {
            SettleTier(draft, resource, wasTiered: TieredTopics.IsEnabledIn(before.Configs(resource)));
        }
        if (draft.Records.Skip(firstRecord).Any(
            static it => it is ConfigRecord record && TopicRules.IsNamedBy(record.Name)))
        {
            PartitionChanges.Settle(draft, TopicsOf(draft.Image, resource));
            PartitionChanges.TellLeaders(draft, before, TopicsOf(draft.Image, resource));
        }
        return null;
    }

    private static void SettleTier(MetadataDraft draft, ConfigResource resource, bool wasTiered)
    {
        var topic = draft.Image.Topic(resource.Name)!;
        if (!TieredTopics.IsEnabledIn(draft.Image.Configs(resource)))
        {
            TieredTopics.Remove(draft, topic.Id);
        }
        else if (!wasTiered)
        {
            TieredTopics.Add(draft, topic);
        }
    }

    private static IEnumerable<TopicImage> TopicsOf(MetadataImage image, ConfigResource resource) =>
        resource.Type == ConfigResourceType.Topic ? [image.Topic(resource.Name)!] : image.Topics;

    /// <summary>Validates the resource's complete config as it would be after the changes.</summary>
    private static AdminError? Conflict(
        MetadataDraft draft, ConfigResource resource, List<ConfigRecord> records)
    {
        var own = draft.Image.Configs(resource);
        foreach (var record in records)
        {
            own = record.Value is { } value ? own.SetItem(record.Name, value) : own.Remove(record.Name);
        }
        return resource.Type switch
        {
            ConfigResourceType.Topic when TopicSettingRules.Conflict(own) is { } conflict =>
                new AdminError(ErrorCode.InvalidConfig, conflict),
            ConfigResourceType.Topic => TierRules.Problem(draft, resource.Name, own),
            ConfigResourceType.Broker when records.Exists(static record => ThreadCounts.Has(record.Name)) =>
                ThreadCounts.Problem(draft, resource, own),
            _ => null,
        };
    }

    private static AdminError? Decide(
        MetadataDraft draft, ConfigResource resource, ConfigChange change, List<ConfigRecord> records)
    {
        var image = draft.Image;
        var before = image.Configs(resource).Find(change.Name);
        if (change.Problem is { } mistake)
        {
            return mistake;
        }
        var after = DefaultMinimum.AfterDeletion(draft, resource, change.Name);
        // A deletion is allowed even if the config is not set or its name is unknown.
        if (change.Operation != ConfigOperation.Delete)
        {
            if (ConfigRules.Find(resource, change, out var error) is not { } definition)
            {
                return error;
            }
            if (change.Apply(definition, before, out after) is { } badValue)
            {
                // Kafka returns INVALID_REQUEST for an invalid broker config, because there the broker
                // validates the value before the controller does.
                var isBroker = resource.Type == ConfigResourceType.Broker;
                return new AdminError(
                    isBroker ? ErrorCode.InvalidRequest : ErrorCode.InvalidConfig, badValue);
            }
        }
        if ((ConfigRules.ElrProblem(image, resource, change.Name, after)
            ?? ConfigRules.TopicProblem(resource, change.Name, after)
            ?? ConfigRules.BrokerProblem(resource, change.Name, after)
            ?? ConfigRules.FormatProblem(resource, change.Name, after)
            ?? BrokerRules.EnforcementProblem(resource, change.Name, after)
            ?? DeadLetterRules.Problem(image, resource, change.Name, after)
            ?? ConfigRules.MetricsProblem(resource, change.Name, after)
            ?? ConfigRules.GroupProblem(draft.Settings.File, resource, change.Name, after)) is { } problem)
        {
            return problem;
        }
        if (before != after)
        {
            if (resource.Type == ConfigResourceType.Topic
                && ProtectedTopics.ChangeRefusal(draft, resource.Name, change.Name, after) is { } refusal)
            {
                return refusal;
            }
            records.Add(new ConfigRecord
            {
                ResourceType = (sbyte)resource.Type,
                ResourceName = resource.Name,
                Name = change.Name,
                Value = after,
            });
        }
        return null;
    }
}
