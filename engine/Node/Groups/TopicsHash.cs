using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Groups;

/// <summary>Detects the changes of topics after which a group needs a new assignment.</summary>
internal static class TopicsHash
{
    /// <summary>
    /// Hashes the names, ids and partition counts of the named topics. Returns 0 if none of them exists.
    /// </summary>
    public static long Of(IEnumerable<string> sortedNames, IGroupTopics topics)
    {
        var hash = StableHash.Seed;
        var isEmpty = true;
        foreach (var topic in sortedNames.Select(topics.Find).OfType<GroupTopic>())
        {
            hash = StableHash.Add(hash, topic.Name);
            hash = StableHash.Add(hash, unchecked((long)topic.Id.High));
            hash = StableHash.Add(hash, unchecked((long)topic.Id.Low));
            hash = StableHash.Add(hash, topic.Partitions);
            isEmpty = false;
        }
        return isEmpty ? 0 : unchecked((long)StableHash.Finish(hash));
    }
}
