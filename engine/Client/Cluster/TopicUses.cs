using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// Tracks the topics that this client uses and therefore includes in Metadata requests. An idle topic is
/// dropped after metadata.max.idle.ms.
/// </summary>
/// <remarks>
/// With auto-creation enabled, a Metadata request would recreate a deleted topic. A topic is therefore
/// created only if the client used it while it was missing from the cache.
/// </remarks>
internal sealed class TopicUses
{
    private readonly OrderedMap<string, (Instant At, bool MayCreate)> _uses =
        new(StringComparer.Ordinal);

    public IReadOnlyCollection<string> Topics => _uses.Keys;

    /// <param name="topic">The topic that is used now.</param>
    /// <param name="now">The time of the use.</param>
    /// <param name="mayCreate">True if the topic is missing and this use may auto-create it.</param>
    public void Add(string topic, Instant now, bool mayCreate)
    {
        if (!_uses.TryGetValue(topic, out var before) || before.At != now || mayCreate)
        {
            _uses[topic] = (now, mayCreate || before.MayCreate);
        }
    }

    /// <summary>Cancels auto-creation, because the topic exists or its creation has been requested.</summary>
    public void OnFound(string topic)
    {
        if (_uses.TryGetValue(topic, out var use))
        {
            _uses[topic] = use with { MayCreate = false };
        }
    }

    /// <summary>Drops the topics last used before the given time, and returns their names.</summary>
    public List<string> DropIdle(Instant usedBefore)
    {
        var idle = new List<string>();
        foreach (var (topic, use) in _uses)
        {
            if (use.At < usedBefore)
            {
                idle.Add(topic);
            }
        }
        idle.ForEach(topic => _uses.Remove(topic));
        return idle;
    }

    /// <summary>Returns the topics that may be auto-created.</summary>
    public List<string> Missed()
    {
        var missed = new List<string>();
        foreach (var (topic, use) in _uses)
        {
            if (use.MayCreate)
            {
                missed.Add(topic);
            }
        }
        return missed;
    }
}
