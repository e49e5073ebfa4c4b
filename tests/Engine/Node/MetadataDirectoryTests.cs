using System;
using System.Linq;
using Testbed.Node.Metadata;
using Testbed.Sim;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>Tests metadata.log.dir, and that a node which has run founds no new cluster.</summary>
public sealed class MetadataDirectoryTests
{
    private const string Log = "__cluster_metadata-0";
    private const string Separate = "metadata.log.dir=meta";

    private static readonly string[] Controller =
    [
        "process.roles=controller", "listeners=CONTROLLER://n1:9093", "controller.listener.names=CONTROLLER",
        "controller.quorum.voters=1@n1:9093",
    ];

    [Fact]
    public void A_separate_directory_has_the_metadata_and_no_partitions()
    {
        var bench = WithRecord(Separate);
        bench.Restart();

        Assert.Equal(["a"], bench.Fetched(bench.Connect(), "t"));
        Assert.Equal([false, true], bench.Machine.Disks.Select(static disk => Has(disk, Log)));
        Assert.False(Has(bench.Machine.Disks[1], "t-"));
        var told = bench.Ask<DescribeLogDirsResponse>(bench.Connect(), new DescribeLogDirsRequest(), 5);
        Assert.Equal("data", Assert.Single(told.Results).LogDir);
    }

    [Fact]
    public void A_log_directory_can_be_named_in_another_spelling()
    {
        var bench = WithRecord("log.dirs=one,two", "metadata.log.dir=./two/");

        Assert.Equal([false, true], bench.Machine.Disks.Select(static disk => Has(disk, Log)));
        Assert.True(Has(bench.Machine.Disks[1], "t-"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_that_ran_without_the_setting_keeps_its_metadata(bool hasOlderCopy)
    {
        var bench = WithRecord("log.dirs=data,meta", "cordoned.log.dirs=meta");
        bench.Configure(Separate);

        bench.Crash(CrashKind.Process, machine => machine.Disks[1].Replace(Log, hasOlderCopy ? [] : null));

        Assert.Equal(["a"], bench.Fetched(bench.Connect(), "t"));
        Assert.False(Has(bench.Machine.Disks[1], Log));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_missing_volume_founds_no_cluster(bool isBroker)
    {
        var bench = isBroker ? WithRecord(Separate) : new NodeBench(1, [Separate, .. Controller]);

        bench.Crash(CrashKind.Process, static machine => machine.Disks[1].Wipe());

        Assert.Matches($"^metadata.log.dir: data .*no directory has {Log}", bench.Outcome!.Value.Problem);
        Assert.Empty(bench.Machine.Disks[1].FilePaths());
    }

    [Fact]
    public void A_dropped_setting_founds_no_cluster()
    {
        var bench = new NodeBench(1, [Separate, .. Controller]);
        bench.Configure(Controller);

        bench.Crash(CrashKind.Process, static machine => machine.Disks[1].Wipe());

        Assert.Contains("another metadata.log.dir", bench.Outcome!.Value.Problem);
    }

    [Fact]
    public void An_emptied_metadata_log_founds_no_cluster_beside_partitions()
    {
        var bench = WithRecord();
        bench.World.Damage.Add(bench.Machine.Disks[0], bench.World.Now);

        bench.Crash(CrashKind.Process, static machine => machine.Disks[0].Replace(Log, []));

        Assert.Contains("it is empty, although data has partitions", bench.Outcome!.Value.Problem);
        Assert.True(Has(bench.Machine.Disks[0], "t-0/"));
    }

    /// <summary>A broker can register and die before its metadata log has a record.</summary>
    [Fact]
    public void An_empty_metadata_log_is_no_obstacle_before_the_first_partition()
    {
        var bench = new NodeBench(1);
        bench.World.Damage.Add(bench.Machine.Disks[0], bench.World.Now);
        Assert.True(Has(bench.Machine.Disks[0], IncarnationFile.FileName));

        bench.Crash(CrashKind.Process, static machine => machine.Disks[0].Replace(Log, []));

        Assert.Null(bench.Outcome!.Value.Problem);
    }

    private static NodeBench WithRecord(params string[] settings)
    {
        var bench = new NodeBench(1, settings);
        bench.CreateTopic(bench.Connect(), "t", 4);
        bench.Write("t", "a");
        return bench;
    }

    private static bool Has(SimDisk disk, string prefix) =>
        disk.FilePaths().Any(path => path.StartsWith(prefix, StringComparison.Ordinal));
}
