using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Oracles;
using Xunit;

namespace Testbed.Tests.Sim.Oracles;

/// <summary>Steps on disks whose order matters, judged without a crash between them.</summary>
public sealed class DiskOrderTests
{
    private const string Segment = "00000000000000000000.log";
    private readonly WatchedDisk _node = new();

    [Fact]
    public void A_directory_names_its_topic_before_its_log_is_used()
    {
        _node.Open($"t-0/{Segment}");
        _node.AssertInnocent();

        _node.Bench.Wait(_node.Disk.CreateDirectory("t-1"));
        _node.Bench.SyncDirectory();
        _node.Finish(_node.Disk.Open($"t-1/{Segment}", OpenMode.OpenOrCreate));
        _node.AssertBroken("S11");
    }

    [Theory]
    [InlineData(4, null)]
    [InlineData(3, "S12")]
    public void Epochs_are_saved_before_a_recovery_point_passes_them(int saved, string? broken)
    {
        var file = _node.Open($"t-0/{Segment}");
        _node.Append(file, TinyBatch.Make(0, epoch: 3), TinyBatch.Make(1, epoch: 4));
        _node.Bench.Sync(file);
        _node.Replace("t-0/leader-epoch-checkpoint", "0\n1\n3 0\n");
        _node.Replace("recovery-point-offset-checkpoint", "0\n1\nt 0 1\n");
        _node.AssertInnocent();

        _node.Replace("t-0/leader-epoch-checkpoint", $"0\n1\n{saved} 0\n");
        _node.Replace("recovery-point-offset-checkpoint", "0\n1\nt 0 2\n");
        _node.AssertBroken(broken);
    }

    /// <summary>The first disk has a longer log, which the node has replaced and does not move.</summary>
    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "S13")]
    public void A_replica_that_moves_is_synced_before_it_gets_its_name(bool isSynced, string? broken)
    {
        var world = new World(1);
        IShard shard = null!;
        world.AddNode(Bench.Id, made => shard = made, new NodeOptions { DiskNames = ["dead", "old", "new"] });
        world.Trace.AddDiskWatcher(new MovedIsWhole());
        world.RunForMs(1);
        var names = new[] { "t-0", "t-0", "t-0.AAAAAAAAAAAAAAAAAAAAKQ-future" };
        for (var index = 0; index < names.Length; index++)
        {
            var disk = shard.Disks[index];
            Wait(disk.CreateDirectory(names[index]));
            var file = Wait(disk.Open($"{names[index]}/{Segment}", OpenMode.OpenOrCreate)).File!;
            Wait(disk.Write(
                file, 0, index == 0 ? [TinyBatch.Make(0), TinyBatch.Make(1)] : [TinyBatch.Make(0)]));
            if (index < 2 || isSynced)
            {
                Wait(disk.Sync(file));
            }
            Wait(disk.SyncDirectory(names[index]));
        }
        _ = shard.Disks[2].Rename(names[2], names[0]);
        world.RunForMs(1_000);
        Assert.Equal(broken, world.Violation?.Promise.Id);

        T Wait<T>(EngineOp<T> operation)
        {
            world.RunForMs(1_000);
            return operation.Result;
        }
    }

    /// <summary>The next process syncs the directory together with its first segment.</summary>
    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "S11")]
    public void A_topic_id_that_a_killed_process_renamed_is_durable_at_the_first_write(
        bool isSynced, string? broken)
    {
        _node.Bench.Wait(_node.Disk.CreateDirectory("t-1"));
        _node.Bench.SyncDirectory();

        // A rename that a crash interrupts takes effect by chance.
        for (var attempts = 0; _node.Bench.Text("t-1/partition.metadata") is null; attempts++)
        {
            Assert.InRange(attempts, 0, 50);
            var draft = _node.Bench.Open("t-1/partition.metadata.tmp");
            _node.Bench.Write(draft, 0, "version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAAKQ");
            _node.Bench.Sync(draft);
            _ = _node.Disk.Rename("t-1/partition.metadata.tmp", "t-1/partition.metadata");
            _node.Bench.Crash(CrashKind.Process);
        }
        var file = _node.Bench.Open($"t-1/{Segment}");
        _node.AssertInnocent();
        if (isSynced)
        {
            _node.Bench.SyncDirectory("t-1");
        }

        _node.Finish(_node.Disk.Write(file, 0, [TinyBatch.Make(0)]));

        _node.AssertBroken(broken);
    }
}
