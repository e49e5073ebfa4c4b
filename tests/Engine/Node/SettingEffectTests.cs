using System.Linq;
using Testbed.Node.Controller;
using Testbed.Node.Settings;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>Settings that place or keep data have their effect, or the start says what is lost.</summary>
public sealed class SettingEffectTests
{
    [Fact]
    public void A_cordoned_directory_gets_no_replicas()
    {
        var bench = new NodeBench(1, "log.dirs=one,two", "cordoned.log.dirs=one");
        bench.CreateTopic(bench.Connect(), "t", 4);

        var request = new DescribeLogDirsRequest { Topics = null };
        var told = bench.Ask<DescribeLogDirsResponse>(bench.Connect(), request, 5).Results;
        Assert.Equal([(true, 0), (false, 1)], told.Select(static it => (it.IsCordoned, it.Topics.Count)));
        Assert.Equal(ErrorCode.InvalidReplicaAssignment, bench.Move("t", "one"));
    }

    [Fact]
    public void A_cordon_is_set_and_lifted_while_the_broker_runs()
    {
        var bench = new NodeBench(1);

        Assert.Equal(ErrorCode.InvalidRequest, Cordon("elsewhere"));
        Assert.Equal(ErrorCode.None, Cordon("*"));
        Assert.Equal(ErrorCode.InvalidReplicationFactor, Create());
        Assert.Equal(ErrorCode.None, Cordon(""));
        Assert.Equal(ErrorCode.None, Create());

        ErrorCode Cordon(string value) =>
            bench.Alter(ConfigResourceType.Broker, "1", $"cordoned.log.dirs={value}");

        ErrorCode Create() => bench
            .Ask<CreateTopicsResponse>(bench.Connect(), NodeBench.Creation("t", 1), 7).Topics[0].ErrorCode;
    }

    [Fact]
    public void A_cleaner_without_threads_removes_nothing()
    {
        var bench = new NodeBench(1, "log.cleaner.threads=0", "log.cleaner.backoff.ms=100");
        bench.CreateTopic(bench.Connect(), "t", 1, "cleanup.policy=compact", "segment.ms=1");
        string[] values = ["a", "b", "c"];
        foreach (var value in values)
        {
            bench.Write("t", value, key: "k");
            bench.RunForMs(500);
        }
        Assert.Equal(values, bench.Fetched(bench.Connect(), "t"));

        bench.Alter(ConfigResourceType.Broker, "1", "log.cleaner.threads=1");
        bench.RunForMs(1_000);
        Assert.Equal(["b", "c"], bench.Fetched(bench.Connect(), "t"));
    }

    [Theory]
    [InlineData("num.partitions=1", 2)]
    [InlineData("metadata.max.retention.ms=-1", 8)]
    [InlineData("metadata.max.retention.ms=3500", 5)]
    [InlineData("metadata.max.retention.bytes=1", 2)]
    public void The_retention_of_metadata_keeps_snapshots(string setting, int count)
    {
        var bench = new NodeBench(1, setting, "metadata.log.max.snapshot.interval.ms=1000");
        for (var i = 0; i < 8; i++)
        {
            bench.CreateTopic(bench.Connect(), $"t{i}");
            bench.RunForMs(1_000);
        }
        bench.Restart();

        var files = bench.Machine.Disks[0].FilePaths();
        Assert.Equal(count, files.Count(static path => path.EndsWith(".checkpoint")));
        Assert.Equal(8, bench.Status.Replicas.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_a_controlled_shutdown_tells_the_controller(bool isEnabled)
    {
        var bench = new NodeBench(1, $"controlled.shutdown.enable={isEnabled}");

        bench.Stop();

        Assert.Equal(isEnabled, bench.Status.Image.Brokers.Single().IsFenced);
    }

    [Theory]
    [InlineData("transaction.two.phase.commit.enable", "true", "two-phase commit are refused")]
    [InlineData("remote.log.storage.system.enable", "TRUE", "remote.log.storage.url turns on")]
    [InlineData("group.consumer.assignors", "uniform,com.shop.Assignor", "only the built-in assignors")]
    [InlineData("sasl.oauthbearer.assertion.file", "/run/token", "cannot exchange an assertion")]
    [InlineData("cordoned.log.dirs", "/elsewhere", "entries of log.dirs")]
    public void A_node_starts_and_says_what_is_lost(string name, string value, string words)
    {
        var reading = NodeSettingsReader.Read([new(name, value)], "host");

        Assert.NotNull(reading.Settings);
        Assert.Contains(words, Assert.Single(reading.Warnings));
    }
}
