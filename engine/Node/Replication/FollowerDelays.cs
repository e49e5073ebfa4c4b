using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Replication;

/// <summary>
/// Measures the time from a leader's response to the follower's next fetch. A follower stores all records of
/// a response before it fetches again, so one number covers its network, its process and its disks.
/// </summary>
internal sealed class FollowerDelays(IShard shard)
{
    private readonly SortedDictionary<int, Follower> _followers = [];

    public void OnFetch(int broker, long brokerEpoch)
    {
        if (_followers.GetValueOrDefault(broker) is not { } follower || follower.Epoch != brokerEpoch)
        {
            _followers[broker] = follower = new(brokerEpoch);    // a restart is no delay
        }
        if (follower.AnsweredAt is { } at)
        {
            if (follower.Bytes > 0)
            {
                follower.Meter.Add(shard.Now.MsSince(at), follower.Bytes, shard.Now);
            }
            follower.AnsweredAt = null;
        }
    }

    public void OnResponded(int broker, long bytes)
    {
        if (_followers.TryGetValue(broker, out var follower))
        {
            (follower.AnsweredAt, follower.Bytes) = (shard.Now, bytes);
        }
    }

    public List<(int Broker, long Epoch, Slowness Slowness)> Rate() =>
    [
        .. _followers.Select(it => (
            it.Key,
            it.Value.Epoch,
            it.Value.Meter.Rate(shard.Now.MsSince(it.Value.AnsweredAt ?? shard.Now), shard.Now))),
    ];

    public void Forget(int broker) => _followers.Remove(broker);

    private sealed class Follower(long epoch)
    {
        public long Epoch => epoch;

        public DelayMeter Meter { get; } = new();

        /// <summary>Null while a fetch is at the leader.</summary>
        public Instant? AnsweredAt { get; set; }

        public long Bytes { get; set; }
    }
}
