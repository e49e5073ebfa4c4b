using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Client;
using Testbed.Maintenance.Restores;
using Testbed.Node.Controller;
using Testbed.Node.Settings;

namespace Testbed.Maintenance.Backups;

/// <summary>Compares the settings that topics had at a backup with those from new brokers.</summary>
internal sealed class SavedSettings(BackupManifest manifest, MetadataImage image)
{
    private readonly ILookup<string, InheritedSetting> _inherited =
        manifest.Settings.ToLookup(static it => it.Topic);

    private readonly SettingValues _builtIn = new(BrokerSettingTable.Table, new(StringComparer.Ordinal));

    /// <summary>A backup of release 7 lacks the settings of the brokers, so it has none to compare.</summary>
    private IEnumerable<string> Names => manifest.Processes is []
        ? []
        : TopicSettingTable.Table.All.Where(static it => !it.IsIgnored && !RestoreTarget.IsOfTiers(it.Name))
            .Select(static it => it.Name)
            .Except([TopicSettingTable.ThrottledLeaders, TopicSettingTable.ThrottledFollowers]);

    /// <summary>Returns the settings that a broker with this file changes in the restored cluster.</summary>
    public IEnumerable<(string Name, string Former, string Present)> ChangedBy(
        SettingValues file, string topic)
    {
        var (former, present) = (Of(topic, _builtIn), Of(topic, file));
        return Names.Select(name => (name, former.Value(name), present.Value(name)))
            .Where(static it => it.Item2 != it.Item3);
    }

    /// <summary>Returns the former values that a new topic would not get from its brokers.</summary>
    /// <remarks>The default of min.insync.replicas follows the new topic's number of replicas.</remarks>
    /// <param name="topic">The topic in the backup.</param>
    /// <param name="described">The settings of the new topic.</param>
    public IEnumerable<KeyValuePair<string, string>> NotInherited(
        string topic, IReadOnlyList<DescribedConfig> described)
    {
        var former = Of(topic, _builtIn);
        var plain = new TopicSettings(ImmutableSortedDictionary<string, string>.Empty, _builtIn);
        return
            from it in described
            where Names.Contains(it.Name) && it.Name != TopicRules.MinInSyncReplicasName
            let ofBroker = it.Synonyms.FirstOrDefault(static one =>
                one.Source is not (DescribedConfigSource.DynamicTopic or DescribedConfigSource.Default))
            where former.Value(it.Name) != (ofBroker.Value ?? plain.Value(it.Name))
            select KeyValuePair.Create(it.Name, former.Value(it.Name));
    }

    private TopicSettings Of(string topic, SettingValues file)
    {
        var own = image.Configs(ConfigResource.OfTopic(topic));
        var inherited = _inherited[topic].Where(it => !own.ContainsKey(it.Name))
            .Select(static it => KeyValuePair.Create(it.Name, it.Value));
        return new(own.AddRange(inherited), file.With(image.Configs(ConfigResource.Cluster)));
    }
}
