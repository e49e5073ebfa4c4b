using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Serving;

/// <summary>
/// Remembers the share groups that have recently dropped records at the delivery limit. No member learns of
/// such a drop, so `testbed health` warns of it.
/// </summary>
internal sealed class DroppingGroups(IShard shard)
{
    private const long ShownMs = 24 * 3_600_000;

    /// <summary>With more groups, those with the latest drops are named.</summary>
    private const int GroupsMax = 20;

    private readonly List<(string Group, Instant At)> _drops = [];    // the oldest first

    public void OnDropped(string group)
    {
        _drops.RemoveAll(it => it.Group == group);
        _drops.Add((group, shard.Now));
        if (_drops.Count > GroupsMax)
        {
            _drops.RemoveAt(0);
        }
    }

    public IEnumerable<NodeTrouble> Troubles() => _drops.Where(it => shard.Now.MsSince(it.At) < ShownMs)
        .Select(static it => it.Group).Order(StringComparer.Ordinal)
        .Select(static group => new NodeTrouble(
            NodeTrouble.RecordsDropped,
            group,
            $"share group {group} has dropped records at its delivery limit in the last 24 hours",
            "The broker's log has their offsets. To keep such records, give the group a dead-letter topic"));
}
