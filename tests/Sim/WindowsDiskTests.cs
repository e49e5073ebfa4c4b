using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim;

/// <summary>The engine's view of a simulated disk with the rules of Windows.</summary>
public sealed class WindowsDiskTests
{
    private const int OperationsMax = 24;

    private static readonly string[] Files = ["a.log", "b.log", "c.log"];

    [Fact]
    public void A_directory_is_renamed_with_its_open_files_and_nobody_sees_half_of_it()
    {
        var bench = WithDirectory(seed: 1);
        var file = bench.Open("old/a.log");

        var renamed = bench.Disk.Rename("old", "new");

        Assert.Equal("new/", OnlyDirectory(bench));
        Assert.True(renamed.Result.IsOk);
        bench.Write(file, 0, "A");
        Assert.Equal("A.log", bench.Text("new/a.log"));
        Assert.Contains("directory-moved-by-file", bench.World.Trace.Marks.Keys);
    }

    [Theory]
    [InlineData(CrashKind.Process)]
    [InlineData(CrashKind.PowerCut)]
    public void Crashes_inside_a_rename_and_inside_its_repair_leave_one_whole_directory(CrashKind kind)
    {
        var outcomes = new SortedSet<string>();
        for (var i = 0; i < OperationsMax * OperationsMax; i++)
        {
            var bench = WithDirectory((ulong)i);
            _ = bench.Disk.Rename("old", "new");
            CrashAfter(bench, 1 + (i / OperationsMax), kind);
            _ = bench.Disk.List("");
            CrashAfter(bench, 1 + (i % OperationsMax), kind);

            var seen = OnlyDirectory(bench);
            bench.Crash(CrashKind.PowerCut);

            Assert.Equal(seen, OnlyDirectory(bench));
            outcomes.Add(seen);
        }
        Assert.Equal(["new/", "old/"], outcomes);
    }

    [Fact]
    public void A_rename_that_fails_halfway_is_undone()
    {
        var bench = WithDirectory(seed: 1);
        bench.Device.Faults = FaultOn.Once(DiskRequestKind.Delete, new DiskFault(IoStatus.Failed));

        Assert.Equal(IoStatus.Failed, bench.Wait(bench.Disk.Rename("old", "new")).Status);
        Assert.Equal("old/", OnlyDirectory(bench));
    }

    [Fact]
    public void Replacing_a_file_waits_for_its_reader_but_not_forever()
    {
        var bench = WithDirectory(seed: 1);
        var reader = bench.Open("read");

        var renamed = bench.Disk.Rename("old/a.log", "read");
        bench.World.RunForMs(3_000);
        Assert.False(renamed.IsCompleted);
        bench.Disk.Close(reader);

        Assert.True(bench.Wait(renamed).IsOk);
        Assert.Equal(IoStatus.Failed, bench.Wait(bench.Disk.Rename("old/b.log", "old/c.log")).Status);
    }

    [Fact]
    public void A_deleted_segment_is_replaced_while_it_has_a_reader()
    {
        var bench = WithDirectory(seed: 1);
        bench.Open("old/a.log.deleted");

        Assert.True(bench.Wait(bench.Disk.Rename("old/a.log", "old/a.log.deleted")).IsOk);
    }

    /// <summary>Each file contains its name, and stays open.</summary>
    private static Bench WithDirectory(ulong seed)
    {
        var bench = new Bench(new WorldOptions { Seed = seed, Disk = new() { HasWindowsRules = true } });
        bench.Wait(bench.Disk.CreateDirectory("old"));
        foreach (var name in Files)
        {
            var file = bench.Open($"old/{name}");
            bench.Write(file, 0, name);
            bench.Sync(file);
        }
        bench.SyncDirectory("old");
        bench.SyncDirectory();
        return bench;
    }

    private static void CrashAfter(Bench bench, int operations, CrashKind kind)
    {
        bench.Device.Faults = new CrashAt(bench.World, Bench.Id, operations, kind);
        bench.World.RunForMs(5_000);
        bench.Device.Faults = null;
        if (bench.World.Node(Bench.Id).Shard is null)
        {
            bench.World.Restart(Bench.Id);
            bench.World.RunForMs(1);
        }
    }

    private static string OnlyDirectory(Bench bench)
    {
        var directory = Assert.Single(bench.Wait(bench.Disk.List("")).Names, static it => it.EndsWith('/'));
        Assert.Equal(Files, Files.Select(name => bench.Text(directory + name)));
        return directory;
    }
}
