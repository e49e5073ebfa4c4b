using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Node.Groups;

/// <summary>Gives groups access to the topics that currently exist.</summary>
public interface IGroupTopics
{
    /// <summary>A number that increases with each change of the cluster metadata.</summary>
    long Version { get; }

    /// <summary>The topics, sorted by name.</summary>
    IEnumerable<GroupTopic> All { get; }

    GroupTopic? Find(string name);

    GroupTopic? Find(Uuid id);
}
