using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Formats;
using Xunit;

namespace Testbed.Tests.Sim.Oracles;

/// <summary>Two disks have a directory of the partition. The oracles must judge the one in use.</summary>
public sealed class StoredLogLocationTests
{
    private const string Segment = "t-0/00000000000000000000.log";

    private readonly World _world = new(1);
    private IShard _shard = null!;

    public StoredLogLocationTests()
    {
        _world.AddNode(Bench.Id, shard => _shard = shard, new NodeOptions { DiskNames = ["one", "two"] });
        _world.RunForMs(1);
        Make(disk: 0, topicId: "old");
        Write(disk: 0, Segment, "records");
    }

    private string Found => StoredLogLocation.Find(_world.Node(Bench.Id), "t-0")!.Disk.Name;

    [Fact]
    public void The_directory_of_a_recreated_topic_counts()
    {
        Make(disk: 1, topicId: "new");

        Assert.Equal("two", Found);
    }

    [Fact]
    public void A_replica_that_was_assigned_again_counts_before_it_has_a_segment()
    {
        Make(disk: 1, topicId: "old");

        Assert.Equal("two", Found);
    }

    [Fact]
    public void The_replay_of_a_journal_does_not_revive_a_former_replica()
    {
        Make(disk: 1, topicId: "old");
        var former = (FileNode)_world.Node(Bench.Id).Disks[0].Tree.Find(Segment)!;
        former.Copies.Add((0, "more records"u8.ToArray()));

        Write(disk: 0, Segment, "more records");

        Assert.Equal("two", Found);
    }

    [Fact]
    public void After_an_interrupted_move_the_copy_that_is_written_counts()
    {
        Make(disk: 1, topicId: "old");
        Write(disk: 1, Segment, "records");

        Write(disk: 0, Segment, "more records");

        Assert.Equal("one", Found);
    }

    [Theory]
    [InlineData("new", true)]
    [InlineData("old", false)]
    public void A_move_is_compared_only_with_a_log_of_the_same_topic(string topicId, bool isOther)
    {
        Make(disk: 1, topicId);
        var logs = _world.Node(Bench.Id).Disks
            .Select(static disk => new StoredLogLocation(disk, disk.Tree.FindDirectory("t-0")!))
            .ToList();

        Assert.Equal(isOther, logs[0].IsOfOtherTopicThan(logs[1]));
    }

    private void Make(int disk, string topicId)
    {
        Wait(_shard.Disks[disk].CreateDirectory("t-0"));
        Write(disk, "t-0/partition.metadata", $"version: 0\ntopic_id: {topicId}");
    }

    private void Write(int disk, string path, string text)
    {
        var file = Wait(_shard.Disks[disk].Open(path, OpenMode.OpenOrCreate)).File!;
        Wait(_shard.Disks[disk].Write(file, 0, [Encoding.ASCII.GetBytes(text)]));
    }

    private T Wait<T>(EngineOp<T> operation)
    {
        _world.RunForMs(1_000);
        return operation.Result;
    }
}
