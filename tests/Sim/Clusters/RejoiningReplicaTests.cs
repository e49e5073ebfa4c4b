using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A compacted partition is taken from a broker that is away, and given back to it.</summary>
public sealed class RejoiningReplicaTests
{
    private readonly ClusterBench _bench = new(seed: 31, count: 3);
    private readonly CompactedTopic _topic;
    private readonly NodeId _away;
    private readonly int[] _others;

    public RejoiningReplicaTests()
    {
        _away = _bench.Others[^1];
        _others = [.. _bench.Ids.Where(id => id != _away).Select(static id => id.Value)];
        _topic = new CompactedTopic(_bench, [.. _others, _away.Value]);
    }

    /// <summary>
    /// No replica has the key's tombstone any more, so the new replica must not reuse the old log.
    /// </summary>
    [Fact]
    public void A_deleted_key_stays_deleted()
    {
        _topic.Write("deleted", "value");
        _topic.Write("other", "1");
        _bench.Until(() => _topic.Copy(_away).HighWatermark.Value == 2);
        _bench.Crash(_away, CrashKind.Process);
        _bench.Until(() => _topic.Image.Isr.Count == 2);
        _topic.Reassign(_others);
        _bench.Until(() => _topic.Image.Replicas.Count == 2);
        _topic.Write("deleted", null);
        _topic.LetClean();

        _topic.Reassign([.. _others, _away.Value]);
        _bench.World.Restart(_away);
        _bench.Until(() => _bench.IsBooted(_away) && _topic.Image.Isr.Count == 3);
        _topic.LetClean();
        _topic.Reassign(_away.Value);
        _bench.Until(() => _topic.Image.Replicas.Count == 1 && _topic.Image.Leader == _away);
        Assert.DoesNotContain("deleted", _topic.KeysWithValues());
    }
}
