using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Groups;

namespace Testbed.Node.Coordinators;

/// <summary>
/// Tracks partition counts to detect new and expanded topics. This filters out leader and replica changes,
/// which are frequent and do not affect group assignments.
/// </summary>
internal sealed class TopicSizes(IGroupTopics topics)
{
    private readonly SortedDictionary<Uuid, int> _partitions = [];

    /// <summary>Returns the given topics that are new or whose partition count has changed.</summary>
    public IReadOnlyCollection<GroupTopic> Changed(IReadOnlyCollection<Uuid> candidates)
    {
        var changed = new List<GroupTopic>();
        foreach (var id in candidates)
        {
            if (topics.Find(id) is not { } topic)
            {
                _partitions.Remove(id);
            }
            else if (_partitions.GetValueOrDefault(id) != topic.Partitions)
            {
                _partitions[id] = topic.Partitions;
                changed.Add(topic);
            }
        }
        return changed;
    }
}
