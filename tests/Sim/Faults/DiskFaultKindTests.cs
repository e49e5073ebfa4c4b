using System.Collections.Generic;
using System.Linq;
using System.Numerics;
using Testbed.Sim;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Xunit;

namespace Testbed.Tests.Sim.Faults;

/// <summary>Tests the effect of each disk fault.</summary>
public sealed class DiskFaultKindTests
{
    private const string Segment = "history-0/00000000000000000000.log";

    public static TheoryData<Fault, string> Failing => new()
    {
        {
            new IoErrorOnce(SmallPlan.Broker, SmallPlan.Disk, DiskRequestKind.Sync, RepairMs: 500),
            "writing to log directory data failed"
        },
        { new DeadDisk(SmallPlan.Broker, SmallPlan.Disk, RepairMs: 500), "writing to log directory data" },
        { new FullDisk(SmallPlan.Broker, SmallPlan.Disk, RepairMs: 500), "full" },
    };

    [Theory]
    [MemberData(nameof(Failing))]
    public void A_failing_disk_takes_its_directory_until_the_machine_is_started_again(Fault fault, string why)
    {
        var bench = new FaultBench(fault with { Id = 1, AtMs = 1_000 });
        bench.See(static () => 0);
        Assert.Equal(0, bench.Count(999, "directory-failed"));
        Assert.Equal(1, bench.Count(1_500, "directory-failed", why));
        Assert.Equal(2, bench.Broker.Incarnation);
        Assert.Equal(1, bench.Count(1_500, "node-crashed", "power-cut"));
    }

    [Fact]
    public void A_slow_disk_is_slow_for_a_while()
    {
        var bench = new FaultBench(
            new SlowDisk(SmallPlan.Broker, SmallPlan.Disk, ExtraMs: 300, ForMs: 1_000)
            {
                Id = 1, AtMs = 1_000,
            });
        var written = bench.See(() => bench.Count(long.MaxValue, "log-written"), 1_000, 2_000, 3_000);
        Assert.True((written[1] - written[0]) * 3 < written[0], string.Join(", ", written));
        Assert.True(written[2] - written[1] > written[1] - written[0], string.Join(", ", written));
    }

    [Fact]
    public void One_bit_of_a_file_turns_over()
    {
        var bench = Damaged(new BitRot(SmallPlan.Broker, SmallPlan.Disk, Segment, PlaceMillionth: 500_000));
        var seen = Contents(bench, 999, 1_001);
        Assert.Equal(1, Differences(seen[0], seen[1]).Sum(static one => BitOperations.PopCount(one)));
    }

    [Fact]
    public void A_write_lands_elsewhere()
    {
        var bench = Damaged(new MisdirectedWrite(SmallPlan.Broker, SmallPlan.Disk, PlaceMillionth: 0));
        var seen = Contents(bench, 1_000, 1_100);
        Assert.NotEmpty(Differences(seen[0], seen[1]));
    }

    [Fact]
    public void A_wiped_disk_is_empty()
    {
        var bench = Damaged(new WipedDisk(SmallPlan.Broker, SmallPlan.Disk, DownMs: 200));
        var files = bench.See(() => bench.Broker.Disks[0].FilePaths().Count, 999, 1_100);
        Assert.True(files[0] > 3);
        Assert.Equal(0, files[1]);
    }

    [Fact]
    public void A_lying_disk_makes_nothing_durable()
    {
        var bench = Damaged(new LyingSync(SmallPlan.Broker, SmallPlan.Disk));
        var durable = bench.See(() => bench.Broker.Disks[0].DurableLength(Segment), 1_001, 2_900);
        Assert.True(durable[0] > 0);
        Assert.Equal(durable[0], durable[1]);
    }

    [Fact]
    public void A_power_cut_can_be_sure_to_lose_names()
    {
        for (ulong seed = 1; seed <= 20; seed++)
        {
            var bench = new Bench(seed);
            bench.Open("a");
            bench.Crash(CrashKind.PowerCut, CrashDamage.LostNames);
            Assert.Empty(bench.Device.FilePaths());
        }
    }

    [Fact]
    public void A_power_cut_can_be_sure_to_tear_the_last_sector()
    {
        for (ulong seed = 1; seed <= 20; seed++)
        {
            var bench = new Bench(seed);
            var file = bench.Open("a");
            bench.Wait(bench.Disk.SyncDirectory(""));
            bench.Write(file, 0, new byte[20_000]);
            bench.Crash(CrashKind.PowerCut, CrashDamage.TornSectors);
            var left = bench.Device.Contents("a")!;
            Assert.True(left.Length == 0 || left.Any(static one => one != 0), $"seed {seed}");
        }
    }

    private static FaultBench Damaged(Fault fault) => new(
        SmallPlan.With(fault with { Id = 1, AtMs = 1_000 }) with { Promises = PromiseScope.Safety });

    private static IReadOnlyList<byte[]> Contents(FaultBench bench, params long[] atMs) =>
        bench.See(() => bench.Broker.Disks[0].Contents(Segment)!, atMs);

    /// <summary>Returns the XOR of each pair of differing bytes, up to the shorter length.</summary>
    private static List<byte> Differences(byte[] before, byte[] after) =>
        [.. before.Zip(after, static (one, other) => (byte)(one ^ other)).Where(static one => one != 0)];
}
