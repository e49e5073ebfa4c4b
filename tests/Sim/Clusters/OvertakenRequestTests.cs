using System;
using System.Collections.Generic;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Sim;
using Testbed.Tests.Engine.Node;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A request waits for the disk, and its partition changes in that time.</summary>
public sealed class OvertakenRequestTests
{
    private const int Port = 9092;
    private static readonly TopicPartition One = new("t", 0);
    private static readonly NodeId Only = new(1);

    [Fact]
    public void Aborted_records_are_not_returned_without_their_transaction_after_retention()
    {
        for (var skip = 0; ; skip++)
        {
            var bench = WithAbortedRecord();
            var held = Hold(bench, Only, IsOfTopic, skip);
            var request = new FetchRequest { IsolationLevel = 1, Topics = [FromStart("t")] };
            var client = Send(bench, Only, request, version: 12);
            if (!held.IsHit)
            {
                Assert.NotEqual(0, skip);
                Assert.Single(Fetched(client).AbortedTransactions!);
                return;
            }
            var log = Replica(bench, Only).Log;
            log.AdvanceStart(new Offset(2));
            _ = log.DeleteOldSegments(log.EndOffset, bench.World.Node(Only).WallMs);

            bench.Until(() => client.Answers.Count > 0);
            Assert.True(Fetched(client) is { Records.SizeBytes: 0 } or { AbortedTransactions: [_] });
        }
    }

    [Fact]
    public void A_fetch_blames_no_disk_for_a_log_that_was_closed_meanwhile()
    {
        var bench = WithAbortedRecord();
        bench.Run(() => bench.Admin.CreateTopics([new NewTopic("u", 1, 1)], 5_000));
        bench.SendAll(new TopicPartition("u", 0), 1);
        var held = Hold(bench, Only, IsOfTopic);
        var request = new FetchRequest { Topics = [FromStart("t"), FromStart("u")] };
        var client = Send(bench, Only, request, version: 12);
        Assert.True(held.IsHit);

        _ = bench.Node(Only).Partitions.Find("u", 0)!.Log.Close();    // as a move or a deletion does

        bench.Until(() => client.Answers.Count > 0);
        var part = client.Read<FetchResponse>(0, 12).Responses[1].Partitions[0];
        Assert.Equal(ErrorCode.NotLeaderOrFollower, part.ErrorCode);
    }

    /// <summary>Retention has not saved its own start yet, so a crash would bring records back.</summary>
    [Fact]
    public void A_deletion_reports_only_the_start_that_it_has_saved()
    {
        var bench = WithTopic(count: 1, _ => [1]);
        bench.SendAll(One, 10);
        var held = Hold(bench, Only, static it => it.Path.StartsWith("log-start-offset-checkpoint"));
        var request = new DeleteRecordsRequest
        {
            TimeoutMs = 60_000,
            Topics = [new() { Name = "t", Partitions = [new() { Offset = 3 }] }],
        };
        var client = Send(bench, Only, request, version: 2);
        Assert.True(held.IsHit);

        Replica(bench, Only).Log.AdvanceStart(new Offset(7));

        bench.Until(() => client.Answers.Count > 0);
        Assert.Equal(3, client.Read<DeleteRecordsResponse>(0, 2).Topics[0].Partitions[0].LowWatermark);
    }

    [Fact]
    public void A_search_by_time_that_began_below_the_high_watermark_does_not_deny_a_record()
    {
        var bench = WithTopic(count: 5, static others => [others[0].Value, others[1].Value, others[2].Value]);
        var (old, next, slow) = (bench.Others[0], bench.Others[1], bench.Others[2]);
        bench.SendAll(One, 1);
        bench.World.RunForMs(1_000);
        bench.Separate(old, slow);
        bench.Separate(next, slow);
        var timeMs = bench.World.Node(new NodeId(100)).WallMs;
        bench.SendAll(One, 1, isSafe: false);
        bench.World.RunForMs(100);
        bench.Crash(old, CrashKind.Process);
        bench.Until(() => Replica(bench, next).IsLeader);
        var held = Hold(bench, next, static it => it.Kind == DiskRequestKind.Read && IsOfTopic(it));
        var request = new ListOffsetsRequest
        {
            ReplicaId = -1,
            Topics = [new() { Name = "t", Partitions = [new() { Timestamp = timeMs }] }],
        };
        var client = Send(bench, next, request, version: 5);
        Assert.Equal((true, 1), (held.IsHit, Replica(bench, next).HighWatermark.Value));

        bench.Reunite(next, slow);

        bench.Until(() => client.Answers.Count > 0);
        Assert.Equal(2, Replica(bench, next).HighWatermark.Value);
        var found = client.Read<ListOffsetsResponse>(0, 5).Topics[0].Partitions[0];
        Assert.Equal(ErrorCode.OffsetNotAvailable, found.ErrorCode);
    }

    private static FetchRequestTopic FromStart(string topic) =>
        new() { Topic = topic, Partitions = [new() { PartitionMaxBytes = 1_000_000 }] };

    private static FetchResponsePartitionData Fetched(RawClient client) =>
        client.Read<FetchResponse>(0, 12).Responses[0].Partitions[0];

    /// <summary>The aborted record and its marker are in an old segment that the node has not read.</summary>
    private static ClusterBench WithAbortedRecord()
    {
        var bench = WithTopic(count: 1, _ => [1]);
        var (replica, timeMs) = (Replica(bench, Only), bench.World.Node(Only).WallMs);
        var builder = new RecordBatchBuilder(new BufferPool(0, poison: false));
        var data = RecordBatchOptions.Default with
        {
            ProducerId = 7, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true,
        };
        builder.Begin(data);
        builder.Append(timeMs, OptionalBytes.Null, new byte[1]);
        replica.Log.Append(builder.Build().Memory.ToArray(), null, LeaderEpochOf(bench));
        builder.Begin(data with { BaseSequence = -1, IsControl = true });
        new EndTransactionMarker(0).AppendTo(builder, timeMs, isCommit: false);
        replica.Log.Append(builder.Build().Memory.ToArray(), null, LeaderEpochOf(bench));
        _ = replica.Log.Roll();
        bench.SendAll(One, 1);
        bench.Stop(Only);
        bench.World.RunForMs(5_000);
        bench.Crash(Only, CrashKind.Process);
        bench.World.Restart(Only);
        bench.Until(() => bench.IsReady);
        bench.World.RunForMs(1_000);
        return bench;
    }

    private static LeaderEpoch LeaderEpochOf(ClusterBench bench) =>
        bench.Node(Only).Metadata.Image.Topic("t")!.Partitions[0].LeaderEpoch;

    private static ClusterBench WithTopic(int count, Func<IReadOnlyList<NodeId>, int[]> replicas)
    {
        var bench = new ClusterBench(seed: 1, count);
        var topic = new NewTopic("t") { Assignment = [replicas(bench.Others)] };
        bench.Run(() => bench.Admin.CreateTopics([topic], 5_000));
        bench.World.RunForMs(1_000);
        return bench;
    }

    private static HeldRequest Hold(
        ClusterBench bench, NodeId node, Predicate<DiskRequest> isMeant, int skip = 0)
    {
        var held = new HeldRequest(isMeant, skip);
        bench.World.Node(node).Disks[0].Faults = held;
        return held;
    }

    private static RawClient Send(ClusterBench bench, NodeId node, IRequest request, short version)
    {
        var client = bench.Connect(node, Port);
        client.Send(request, version, 0);
        bench.World.RunForMs(500);
        return client;
    }

    private static bool IsOfTopic(DiskRequest request) => request.Path.StartsWith("t-0/");

    private static Partition Replica(ClusterBench bench, NodeId id) =>
        bench.Node(id).Partitions.Find("t", 0)!;
}
