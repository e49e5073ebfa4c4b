using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Groups;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>The epoch and the partitions of a share session. Its requests are numbered from 1.</summary>
internal sealed class ModelSession
{
    private const int Never = int.MaxValue;

    private readonly SortedDictionary<TopicIdPartition, int> _forgottenAt = [];
    private int _requestCount;

    public int NextEpoch { get; private set; }

    /// <summary>The last request after which the session had no partition; 0 if there is none.</summary>
    public int WasEmptyAt { get; private set; }

    /// <summary>Returns the number of the request. The fetch is null for a ShareAcknowledge.</summary>
    public int OnRequest(int epoch, ShareFetchRequest? fetch)
    {
        NextEpoch = epoch + 1;
        _requestCount++;
        foreach (var topic in fetch?.Topics ?? [])
        {
            topic.Partitions.ForEach(it => _forgottenAt[new(topic.TopicId, it.PartitionIndex)] = Never);
        }
        foreach (var topic in fetch?.ForgottenTopicsData ?? [])
        {
            var forgotten = TopicIdPartition.Of(topic.TopicId, topic.Partitions);
            foreach (var at in forgotten.Where(it => HadSince(_requestCount, it)))
            {
                _forgottenAt[at] = _requestCount;
            }
        }
        if (!_forgottenAt.ContainsValue(Never))
        {
            WasEmptyAt = _requestCount;
        }
        return _requestCount;
    }

    /// <summary>Whether the session has had the partition at any time after that request.</summary>
    public bool HadSince(int request, TopicIdPartition at) => _forgottenAt.GetValueOrDefault(at) > request;
}
