using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Client;

namespace Testbed.Runner;

/// <summary>Selects the topics and partitions that `testbed topics` shows, as kafka-topics.sh does.</summary>
/// <param name="Troubles">Selects partitions with any of these problems. None selects all partitions.</param>
/// <param name="OverriddenOnly">Selects only topics with non-default settings.</param>
/// <param name="ExcludeInternal">Omits internal topics.</param>
public sealed record TopicFilter(PartitionTrouble Troubles, bool OverriddenOnly, bool ExcludeInternal)
{
    private const string MinIsr = "min.insync.replicas";

    public TopicLines Lines =>
        Troubles != PartitionTrouble.None ? TopicLines.PartitionsOnly
        : OverriddenOnly ? TopicLines.TopicsOnly
        : TopicLines.All;

    public bool Lists(TopicDescription topic) => !ExcludeInternal || !topic.IsInternal;

    /// <summary>Applies the filter. <paramref name="configs"/> contains all settings of each topic.</summary>
    public IReadOnlyList<ShownTopic> Choose(
        IReadOnlyList<TopicDescription> topics, IReadOnlyList<ConfigDescription> configs)
    {
        var chosen = new List<ShownTopic>();
        foreach (var topic in topics)
        {
            var settings = configs.FirstOrDefault(config => config.Name == topic.Name)?.Entries ?? [];
            var overrides = settings.Where(static entry => !entry.IsDefault).ToList();
            var partitions = Choose(topic.Partitions, settings);
            var isLeftOut = (OverriddenOnly && overrides.Count == 0)
                || (Troubles != PartitionTrouble.None && partitions.Count == 0);
            if (!isLeftOut)
            {
                chosen.Add(new ShownTopic(topic, overrides, partitions));
            }
        }
        return chosen;
    }

    private IReadOnlyList<PartitionDescription> Choose(
        IReadOnlyList<PartitionDescription> partitions, IReadOnlyList<ConfigEntry> settings)
    {
        if (Troubles == PartitionTrouble.None)
        {
            return partitions;
        }
        var told = settings.FirstOrDefault(static entry => entry.Name == MinIsr)?.Value;
        int? minIsr = int.TryParse(told, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;
        return [.. partitions.Where(partition => HasTrouble(partition, minIsr))];
    }

    /// <summary>
    /// Checks for the selected problems. <paramref name="minIsr"/> is null if the topic was just deleted, and
    /// then neither min ISR filter matches.
    /// </summary>
    private bool HasTrouble(PartitionDescription partition, int? minIsr)
    {
        var isrCount = partition.Isr.Count;
        return (Asks(PartitionTrouble.UnderReplicated) && isrCount < ShownTopic.FactorOf(partition))
            || (Asks(PartitionTrouble.Unavailable) && partition.Leader.Value < 0)
            || (Asks(PartitionTrouble.UnderMinIsr) && isrCount < minIsr)
            || (Asks(PartitionTrouble.AtMinIsr) && isrCount == minIsr);
    }

    private bool Asks(PartitionTrouble trouble) => (Troubles & trouble) != PartitionTrouble.None;
}
