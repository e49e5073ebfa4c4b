using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Groups;

/// <summary>
/// Finds the groups that a change of a topic concerns, so that the change costs the same beside any number of
/// other groups. It returns the ids of the groups in order.
/// </summary>
internal sealed class GroupsByTopic
{
    private readonly Dictionary<string, SortedSet<string>> _subscribers = [];
    private readonly Dictionary<Uuid, SortedSet<string>> _committers = [];

    // Patterns may match any topic, and streams groups also depend on topics that they do not read.
    private readonly SortedSet<string> _ofAnyTopic = new(StringComparer.Ordinal);

    public void OnAdded(Group group) =>
        group.Offsets.OnTopicUsed = (topic, isUsed) => Put(_committers, topic, group.Id, isUsed);

    /// <summary>Called after the group's members may have changed.</summary>
    public void OnChanged(Group group)
    {
        var names = group.Members switch
        {
            ConsumerMembers consumers => consumers.Group.Names,
            ShareMembers shares => shares.Group.Names,
            _ => null,
        };
        if (names is { IsWatched: false })
        {
            Watch(names, group.Id);
        }
        if (group.Members is StreamsMembers or ConsumerMembers { Group.Matches.Count: > 0 })
        {
            _ofAnyTopic.Add(group.Id);
        }
        else
        {
            _ofAnyTopic.Remove(group.Id);
        }
    }

    /// <summary>A removed group has no members, and so no subscriptions.</summary>
    public void OnRemoved(Group group)
    {
        _ofAnyTopic.Remove(group.Id);
        foreach (var topic in group.Offsets.KnownTopics)
        {
            Put(_committers, topic, group.Id, isUsed: false);
        }
    }

    public SortedSet<string> MaySubscribeTo(IEnumerable<string> topics) =>
        new(Of(_subscribers, topics).Concat(_ofAnyTopic), StringComparer.Ordinal);

    /// <summary>An offset without a topic id may belong to any topic.</summary>
    public SortedSet<string> MayHaveOffsetsOf(SortedSet<Uuid> topics) =>
        new(Of(_committers, topics.Append(default)), StringComparer.Ordinal);

    private static IEnumerable<string> Of<TKey>(
        Dictionary<TKey, SortedSet<string>> index, IEnumerable<TKey> keys)
        where TKey : notnull => keys.Where(index.ContainsKey).SelectMany(key => index[key]);

    private static void Put<TKey>(
        Dictionary<TKey, SortedSet<string>> index, TKey key, string group, bool isUsed)
        where TKey : notnull
    {
        if (!index.TryGetValue(key, out var groups))
        {
            index[key] = groups = new(StringComparer.Ordinal);
        }
        if (isUsed)
        {
            groups.Add(group);
        }
        else
        {
            groups.Remove(group);
        }
        if (groups.Count == 0)
        {
            index.Remove(key);
        }
    }

    private void Watch(SubscribedNames names, string group) =>
        names.Watch((name, isUsed) => Put(_subscribers, name, group, isUsed));
}
