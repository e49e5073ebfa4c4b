using System;
using System.Collections.Generic;
using Testbed.Node.Controller;

namespace Testbed.Node.Requests.Reading;

/// <summary>
/// Limits the config entries in one DescribeConfigs response. The first mention of each topic is exempt, so
/// that all topics can be described. Without a limit, a small request could cause a huge response by
/// repeating resources or by naming groups, which need not exist.
/// </summary>
/// <param name="entriesMax">The number of counted entries after which further resources are rejected.</param>
public sealed class ConfigAllowance(int entriesMax)
{
    private readonly SortedSet<string> _topics = new(StringComparer.Ordinal);
    private int _entriesLeft = entriesMax;
    private bool _isCounted;

    /// <summary>
    /// Whether the response may include this resource. Call it once for each requested resource.
    /// </summary>
    public bool Admits(ConfigResource resource)
    {
        _isCounted = resource.Type != ConfigResourceType.Topic || !_topics.Add(resource.Name);
        return !_isCounted || _entriesLeft > 0;
    }

    /// <summary>Counts the entries of the resource last passed to <see cref="Admits"/>.</summary>
    public void OnDescribed(int entries) => _entriesLeft -= _isCounted ? entries : 0;
}
