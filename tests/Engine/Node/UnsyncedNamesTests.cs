using Testbed.Foundation;
using Testbed.Node.Logs;
using Testbed.Node.Quorum;
using Testbed.Sim;
using Testbed.Tests.Engine.Log;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>
/// A killed process has changed a directory without a sync. The next process sees the change and acts on it,
/// so a power cut must not undo the change afterwards.
/// </summary>
public sealed class UnsyncedNamesTests
{
    private readonly LogBench _bench = new(1);

    private IDisk Disk => _bench.Shard.Disks[0];

    [Fact]
    public void The_epoch_of_a_voter_with_an_empty_log_stays()
    {
        _bench.Wait(Disk.CreateDirectory(QuorumLog.Directory));
        _bench.Wait(Disk.SyncDirectory(""));
        var state = new ElectionState(new LeaderEpoch(3), NodeId.None, ReplicaKey.None);

        // A rename that a crash interrupts takes effect by chance.
        for (var attempts = 0; _bench.Wait(OpenQuorumLog().ReadState()).State != state; attempts++)
        {
            Assert.InRange(attempts, 0, 50);
            var log = OpenQuorumLog();
            var held = new HeldRequest(static request => request.Kind == DiskRequestKind.Rename);
            _bench.Device.Faults = held;
            _ = log.SaveState(state);
            _bench.World.RunForMs(1_000);
            Assert.True(held.IsHit);
            _bench.Restart(CrashKind.Process);
        }

        _bench.Restart(CrashKind.PowerCut, CrashDamage.LostNames);

        Assert.Equal(state, _bench.Wait(OpenQuorumLog().ReadState()).State);
    }

    [Fact]
    public void The_marker_of_a_clean_stop_stays_away()
    {
        Assert.True(_bench.Wait(CleanShutdown.Leave(Disk, brokerEpoch: 5)));
        Assert.True(_bench.Wait(Disk.Delete(".kafka_cleanshutdown")).IsOk);
        _bench.Restart(CrashKind.Process);
        var missing = _bench.Wait(CleanShutdown.Take(Disk));

        _bench.Restart(CrashKind.PowerCut, CrashDamage.LostNames);

        Assert.Equal(missing, _bench.Wait(CleanShutdown.Take(Disk)));
    }

    private QuorumLog OpenQuorumLog() =>
        _bench.Wait(QuorumLog.Open(_bench.Shard, new(_bench.Shard, Disk, Uuid.Zero), Offset.Zero));
}
