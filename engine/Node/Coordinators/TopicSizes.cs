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
    private readonly Dictionary<Uuid, GroupTopic> _known = [];

    /// <summary>Returns the given topics that are new or whose partition count has changed.</summary>
    /// <param name="candidates">The topics whose metadata has changed.</param>
    /// <param name="names">Receives the names of the returned topics, and of the deleted ones.</param>
    public IReadOnlyCollection<GroupTopic> Changed(IEnumerable<Uuid> candidates, List<string> names)
    {
        var changed = new List<GroupTopic>();
        foreach (var id in candidates)
        {
            if (topics.Find(id) is not { } topic)
            {
                names.AddRange(_known.Remove(id, out var deleted) ? [deleted.Name] : []);
            }
            else if (!_known.TryGetValue(id, out var known) || known.Partitions != topic.Partitions)
            {
                _known[id] = topic;
                names.Add(topic.Name);
                changed.Add(topic);
            }
        }
        return changed;
    }
}
