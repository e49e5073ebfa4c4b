using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>Replicas that move to another log directory of their broker (KIP-113).</summary>
public sealed class ReplicaMoveTests
{
    private static readonly NodeId Broker = new(1);

    [Fact]
    public void A_replica_moves_while_it_is_written_to()
    {
        var bench = Bench(out var client);
        var (from, to) = PlacesOf(bench);
        var acknowledged = ProduceSome(bench, client, 20);
        Assert.Equal(ErrorCode.None, Move(bench, client, to));
        while (!IsAt(bench, client, to))
        {
            acknowledged.AddRange(ProduceSome(bench, client, 1));
        }
        acknowledged.AddRange(ProduceSome(bench, client, 5));

        Assert.Equal(acknowledged, bench.Fetched(client, "t"));
        bench.RunForMs(70_000);
        Assert.DoesNotContain(Disk(bench, from).FilePaths(), static path => path.StartsWith("t-0"));
        bench.Crash(CrashKind.Process);
        Assert.Equal(acknowledged, bench.Fetched(bench.Connect(), "t"));
    }

    [Theory]
    [InlineData(CrashKind.Process)]
    [InlineData(CrashKind.PowerCut)]
    public void Nothing_acknowledged_is_lost_whenever_the_node_dies(CrashKind kind)
    {
        var isMoved = false;
        for (var steps = 0; !isMoved; steps += 3)
        {
            var bench = Bench(out var client);
            var (from, to) = PlacesOf(bench);
            var acknowledged = ProduceSome(bench, client, 5);
            Assert.Equal(ErrorCode.None, Move(bench, client, to));
            for (var i = 0; i < steps; i++)
            {
                bench.World.Step();
            }
            isMoved = !HasReplica(bench, from);
            bench.Crash(kind);
            client = bench.Connect();
            acknowledged.AddRange(ProduceSome(bench, client, 1));

            Assert.Equal(acknowledged, bench.Fetched(client, "t"));
            bench.RunForMs(5_000);
            acknowledged.AddRange(ProduceSome(bench, client, 1));
            Assert.Equal(acknowledged, bench.Fetched(client, "t"));
            Assert.NotEqual(HasReplica(bench, from), HasReplica(bench, to));
        }
    }

    [Fact]
    public void A_move_that_was_interrupted_begins_anew()
    {
        var bench = Bench(out var client, "replica.alter.log.dirs.io.max.bytes.per.second=1000");
        var (_, to) = PlacesOf(bench);
        var acknowledged = ProduceSome(bench, client, 100);
        Assert.Equal(ErrorCode.None, Move(bench, client, to));
        bench.RunForMs(100);
        Assert.True(Described(bench, client, to)!.IsFutureKey);
        bench.Restart();
        client = bench.Connect();

        bench.Until(() => IsAt(bench, client, to));
        Assert.Equal(acknowledged, bench.Fetched(client, "t"));
    }

    [Fact]
    public void A_replica_asked_back_stays_and_leaves_nothing_behind()
    {
        var bench = Bench(out var client, "replica.alter.log.dirs.io.max.bytes.per.second=1000");
        var (from, to) = PlacesOf(bench);
        var acknowledged = ProduceSome(bench, client, 100);
        Assert.Equal(ErrorCode.None, Move(bench, client, to));
        bench.RunForMs(100);
        Assert.Equal(ErrorCode.None, Move(bench, client, from));

        Assert.True(IsAt(bench, client, from));
        Assert.Null(Described(bench, client, to));
        Assert.DoesNotContain(Disk(bench, to).FilePaths(), static path => path.StartsWith("t-0"));
        Assert.Equal(acknowledged, bench.Fetched(client, "t"));
    }

    [Fact]
    public void A_move_is_called_off_at_once_however_slow_it_is()
    {
        var bench = Bench(out var client, "replica.alter.log.dirs.io.max.bytes.per.second=10");
        var (from, to) = PlacesOf(bench);
        bench.CreateTopic(client, "next");
        ProduceSome(bench, client, 100);
        Assert.Equal(ErrorCode.None, Move(bench, client, to));
        Assert.Equal(ErrorCode.None, Move(bench, client, from, topic: "next"));
        bench.RunForMs(100);
        var begun = bench.World.Now;
        Assert.Equal(ErrorCode.None, Move(bench, client, to, topic: "next"));
        Assert.True(Described(bench, client, to)!.IsFutureKey);
        Assert.Equal(ErrorCode.None, Move(bench, client, from));

        Assert.InRange(bench.World.Now.MsSince(begun), 0, 200);
        Assert.DoesNotContain(Disk(bench, from).FilePaths(), static path => path.Contains("-future"));
    }

    [Fact]
    public void A_slow_move_holds_no_records_back()
    {
        var bench = Bench(out var client, "replica.alter.log.dirs.io.max.bytes.per.second=1000");
        var (_, to) = PlacesOf(bench);
        ProduceSome(bench, client, 100);
        Assert.Equal(ErrorCode.None, Move(bench, client, to));
        var slowestMs = 0L;
        while (!IsAt(bench, client, to))
        {
            var begun = bench.World.Now;
            ProduceSome(bench, client, 1);
            slowestMs = Math.Max(slowestMs, bench.World.Now.MsSince(begun));
            bench.RunForMs(100);
        }

        Assert.InRange(slowestMs, 0, 200);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Nothing_acknowledged_is_lost_whichever_disk_operation_fails(bool isOnSource)
    {
        // The loop ends after the first move that finished before its failing operation was due.
        for (var (failing, begun) = (1, 0); begun >= failing - 1; failing++)
        {
            var bench = Bench(out var client);
            var (from, to) = PlacesOf(bench);
            var acknowledged = ProduceSome(bench, client, 5);
            var disk = Disk(bench, isOnSource ? from : to);
            begun = 0;
            disk.Faults = new RefusedRequests(
                IoStatus.Failed, request => request.Path.StartsWith("t-0") && ++begun == failing);
            Move(bench, client, to);
            bench.RunForMs(1_000);
            disk.Faults = null;

            bench.Crash(CrashKind.PowerCut);
            bench.RunForMs(1_000);
            Assert.Equal(acknowledged, bench.Fetched(bench.Connect(), "t"));
        }
    }

    [Fact]
    public void A_full_disk_takes_no_copy_and_works_on()
    {
        var bench = Bench(out var client);
        var (from, to) = PlacesOf(bench);
        var acknowledged = ProduceSome(bench, client, 10);
        Disk(bench, to).Faults = new RefusedRequests(
            IoStatus.NoSpace, static request => request.Path.EndsWith(".log"));
        Assert.Equal(ErrorCode.None, Move(bench, client, to));
        bench.RunForMs(1_000);

        Assert.True(IsAt(bench, client, from));
        Assert.Null(Described(bench, client, to));
        acknowledged.AddRange(ProduceSome(bench, client, 1));
        Assert.Equal(acknowledged, bench.Fetched(client, "t"));
        Disk(bench, to).Faults = null;
        Assert.Equal(ErrorCode.None, Move(bench, client, to));
        bench.Until(() => IsAt(bench, client, to));
    }

    [Fact]
    public void A_topic_is_deleted_while_its_replica_moves()
    {
        var bench = Bench(out var client, "replica.alter.log.dirs.io.max.bytes.per.second=1000");
        var (_, to) = PlacesOf(bench);
        ProduceSome(bench, client, 100);
        Assert.Equal(ErrorCode.None, Move(bench, client, to));
        bench.RunForMs(100);
        bench.Ask<DeleteTopicsResponse>(client, NodeBench.Deletion("t"), 6);
        bench.CreateTopic(client, "t");

        Assert.Empty(bench.Fetched(client, "t"));
        Assert.DoesNotContain(Disk(bench, to).FilePaths(), static path => path.Contains("-future"));
    }

    [Fact]
    public void A_request_that_is_repeated_begins_one_move()
    {
        var bench = Bench(out var client, "replica.alter.log.dirs.io.max.bytes.per.second=1000");
        var (_, to) = PlacesOf(bench);
        ProduceSome(bench, client, 100);
        var others = bench.Connect();
        others.Send(MoveOf("t", 0, to), 2, 0);
        Assert.Equal(ErrorCode.None, Move(bench, client, to));
        bench.RunForMs(100);

        var copies = Disk(bench, to).FilePaths().Select(static path => path.Split('/')[0]).Distinct();
        Assert.Single(copies, static directory => directory.Contains("-future"));
    }

    [Fact]
    public void What_cannot_be_moved_is_refused()
    {
        var bench = Bench(out var client);

        Assert.Equal(ErrorCode.LogDirNotFound, Move(bench, client, "three"));
        Assert.Equal(ErrorCode.ReplicaNotAvailable, Move(bench, client, "one", partition: 7));
    }

    [Fact]
    public void Two_requests_that_wait_for_a_third_begin_one_move()
    {
        var bench = Bench(out var client, "replica.alter.log.dirs.io.max.bytes.per.second=10");
        var (from, to) = PlacesOf(bench);
        ProduceSome(bench, client, 100);
        HoldAcceptance(bench, to);
        bench.Connect().Send(MoveOf("t", 0, from), 2, 0);
        bench.RunForMs(100);
        bench.Connect().Send(MoveOf("t", 0, to), 2, 0);
        bench.Connect().Send(MoveOf("t", 0, to), 2, 0);

        bench.RunForMs(HeldRequest.HoldMs + 1_000);

        var copies = Disk(bench, to).FilePaths().Select(static path => path.Split('/')[0]).Distinct();
        Assert.Single(copies, static directory => directory.Contains("-future"));
    }

    [Fact]
    public void A_move_that_waits_for_its_turn_is_refused_once_its_topic_is_deleted()
    {
        var bench = Bench(out var client);
        var (from, to) = PlacesOf(bench);
        bench.CreateTopic(client, "next");
        HoldAcceptance(bench, to);
        var waiting = bench.Connect();
        waiting.Send(MoveOf("next", 0, from), 2, 0);
        bench.RunForMs(100);
        client.Send(new DeleteTopicsRequest { TopicNames = ["next"], TimeoutMs = 1_000 }, 5, 0);
        bench.RunForMs(2_000);
        Assert.Empty(waiting.Answers);

        bench.Until(() => waiting.Answers.Count > 0);

        var result = waiting.Read<AlterReplicaLogDirsResponse>(0, 2).Results[0].Partitions[0];
        Assert.Equal(ErrorCode.ReplicaNotAvailable, result.ErrorCode);
    }

    [Fact]
    public void A_stop_waits_for_a_move_that_is_being_accepted()
    {
        var bench = Bench(out var client);
        var (_, to) = PlacesOf(bench);
        ProduceSome(bench, client, 5);
        HoldAcceptance(bench, to);

        bench.Stop();

        var watched = new WatchedRequests();
        Disk(bench, to).Faults = watched;
        bench.RunForMs(2 * HeldRequest.HoldMs);
        Assert.Empty(watched.Requests);
    }

    /// <summary>The move waits at one of its steps, and goes on while the fetch waits for the disk.</summary>
    [Fact]
    public void A_fetch_of_committed_records_is_not_empty_because_its_replica_moves_during_the_read()
    {
        var overlapCount = 0;
        for (var step = 0; ; step++)
        {
            var bench = Bench(out var client);
            var (from, to) = PlacesOf(bench);
            ProduceSome(bench, client, 70);    // the broker forgets the positions of the first batches
            var move = new HeldRequest(static it => it.Path.Contains("-future"), skip: step);
            Disk(bench, to).Faults = move;
            client.Send(MoveOf("t", 0, to), 2, 0);
            bench.RunForMs(2_000);
            if (!move.IsHit)
            {
                break;
            }
            var read = new HeldRequest(static it => it.Kind == DiskRequestKind.Read && it.HasSuffix(".log"));
            Disk(bench, from).Faults = read;
            var (reader, fetch) = (bench.Connect(), NodeBench.Fetch("t", offset: 2, waitMs: 100_000));
            fetch.IsolationLevel = 1;
            reader.Send(fetch, 12, 0);
            bench.Until(() => reader.Answers.Count > 0);

            var part = reader.Read<FetchResponse>(0, 12).Responses[0].Partitions[0];
            Assert.True(part.ErrorCode != ErrorCode.None || part.Records.SizeBytes > 0, $"step {step}");
            overlapCount += read.IsHit ? 1 : 0;
        }
        Assert.NotEqual(0, overlapCount);
    }

    private static NodeBench Bench(out RawClient client, params string[] settings)
    {
        var bench = new NodeBench(1, ["log.dirs=one,two", .. settings]);
        client = bench.Connect();
        bench.CreateTopic(client, "t", 1, "durability=fsync");
        return bench;
    }

    /// <summary>Requests a move, and holds the creation of its directory.</summary>
    private static void HoldAcceptance(NodeBench bench, string to)
    {
        var held = new HeldRequest(static request => request.Kind == DiskRequestKind.CreateDirectory);
        Disk(bench, to).Faults = held;
        bench.Connect().Send(MoveOf("t", 0, to), 2, 0);
        bench.Until(() => held.IsHit);
    }

    private static SimDisk Disk(NodeBench bench, string name) =>
        bench.World.Node(Broker).Disks[name == "one" ? 0 : 1];

    /// <summary>Where the replica is, and where it is not.</summary>
    private static (string From, string To) PlacesOf(NodeBench bench) =>
        HasReplica(bench, "one") ? ("one", "two") : ("two", "one");

    private static bool HasReplica(NodeBench bench, string place) =>
        Disk(bench, place).FilePaths().Any(static path => path.StartsWith("t-0/"));

    private static ErrorCode Move(
        NodeBench bench, RawClient client, string to, int partition = 0, string topic = "t") =>
        bench.Ask<AlterReplicaLogDirsResponse>(client, MoveOf(topic, partition, to), 2)
            .Results[0].Partitions[0].ErrorCode;

    private static AlterReplicaLogDirsRequest MoveOf(string topic, int partition, string to)
    {
        var moved = new AlterReplicaLogDirsRequestAlterReplicaLogDirTopic
        {
            Name = topic,
            Partitions = [partition],
        };
        return new AlterReplicaLogDirsRequest
        {
            Dirs = [new AlterReplicaLogDirsRequestAlterReplicaLogDir { Path = to, Topics = [moved] }],
        };
    }

    private static DescribeLogDirsResponsePartition? Described(
        NodeBench bench, RawClient client, string place) =>
        bench.Ask<DescribeLogDirsResponse>(client, new DescribeLogDirsRequest { Topics = null }, 4).Results
            .Single(result => result.LogDir == place).Topics
            .SingleOrDefault(static topic => topic.Name == "t")?.Partitions.Single();

    private static bool IsAt(NodeBench bench, RawClient client, string place) =>
        Described(bench, client, place) is { IsFutureKey: false };

    /// <summary>Returns the acknowledged values. Retries after temporary errors.</summary>
    private static List<string> ProduceSome(NodeBench bench, RawClient client, int count)
    {
        var values = new List<string>();
        while (values.Count < count)
        {
            var value = $"at {bench.World.Now}, {values.Count}";
            var response = bench.Ask<ProduceResponse>(client, bench.Produce("t", value), 9);
            var error = response.Responses[0].PartitionResponses[0].ErrorCode;
            if (error == ErrorCode.None)
            {
                values.Add(value);
            }
            else
            {
                Assert.Equal(ErrorCode.NotLeaderOrFollower, error);
            }
        }
        return values;
    }
}
