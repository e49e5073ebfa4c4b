using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>
/// A compacted log is cut off after an unclean election, and a replica is away while a key is deleted below
/// where all replicas had compacted before.
/// </summary>
public sealed class CutBackCompactionTests
{
    private static readonly NodeId Client = new(100);

    private readonly ClusterBench _bench = new(seed: 12, count: 5);

    [Fact]
    public void A_deleted_key_stays_deleted()
    {
        var (old, next, away) = (_bench.Others[0], _bench.Others[1], _bench.Others[2]);
        var topic = new CompactedTopic(_bench, [old.Value], isUnclean: true);
        topic.LetClean();
        Assert.InRange(topic.Copy(old).AdvanceCompactedByAll().Value, 3, 12);

        // The others have nothing of it when one of them is elected.
        _bench.Separate(old);
        _bench.Separate(old, Client);
        topic.Reassign(next.Value, away.Value, old.Value);
        _bench.Until(() => topic.Image.Leader == next && topic.Image.Isr.Count == 2);
        topic.BeginToWrite();
        topic.Write("deleted", "value");
        _bench.Until(() => topic.Copy(away).HighWatermark.Value == 1);
        _bench.Crash(away, CrashKind.Process);
        _bench.Until(() => topic.Image.Isr.Count == 1);
        topic.Write("deleted", null);

        _bench.Reunite(old);
        _bench.Reunite(old, Client);
        _bench.Until(() => topic.Image.Isr.Contains(old.Value));
        topic.LetClean();
        _bench.Crash(next, CrashKind.Process);
        _bench.Until(() => topic.Image.Leader == old);
        _bench.World.Restart(away);
        _bench.Until(() => _bench.IsBooted(away) && topic.Image.Isr.Contains(away.Value));
        _bench.Crash(old, CrashKind.Process);
        _bench.Until(() => topic.Image.Leader == away);
        Assert.DoesNotContain("deleted", topic.KeysWithValues());
    }
}
