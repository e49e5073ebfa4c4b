using Testbed.Client;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>
/// A compacted log is copied with its gaps to a broker that has never compacted it. Then its topic is
/// compacted no more.
/// </summary>
public sealed class NoLongerCompactedTests
{
    private const int Keys = 12;

    private readonly ClusterBench _bench = new(seed: 31, count: 3);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void All_of_it_is_there_after_a_restart(bool isStopped)
    {
        var (first, next) = (_bench.Others[0], _bench.Others[1]);
        var topic = new CompactedTopic(_bench, [first.Value]);
        for (var i = 1; i < Keys; i++)
        {
            topic.Write("again", $"{i}");
            topic.Write($"once {i}", "");
        }
        topic.LetClean();
        topic.Reassign(next.Value);
        _bench.Until(() => topic.Image.Leader == next && topic.Copy(next).IsLeader);
        AlterConfigOp[] change = [new("cleanup.policy", "delete")];
        _bench.Run(
            () => _bench.Admin.AlterConfigs(Testbed.Client.ConfigResourceKind.Topic, "c", change, 5_000));
        _bench.World.RunForMs(1_000);
        var (end, known) = (topic.Copy(next).Log.EndOffset, topic.KeysWithValues().Count);
        Assert.True(known >= Keys);

        if (isStopped)
        {
            _bench.Stop(next);
            _bench.World.RunForMs(10_000);
        }
        _bench.Crash(next, CrashKind.Process);
        _bench.World.Restart(next);
        _bench.Until(() => _bench.IsReady && topic.Copy(next).IsLeader);
        Assert.Equal((end, known), (topic.Copy(next).Log.EndOffset, topic.KeysWithValues().Count));
    }
}
