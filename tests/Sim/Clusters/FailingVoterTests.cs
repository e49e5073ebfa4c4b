using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A voter of the metadata quorum stops, restarts or finds its log damaged.</summary>
public sealed class FailingVoterTests
{
    private const string Segment = "__cluster_metadata-0/00000000000000000000.log";

    private readonly ClusterBench _bench = new(seed: 1, count: 3);

    /// <summary>Its controller may have decided on records that were never appended.</summary>
    [Fact]
    public void A_stopped_leader_confirms_nothing()
    {
        _bench.World.RunForMs(1_000);
        var quorum = _bench.Node(_bench.Controller).Quorum!;
        _ = quorum.Stop();

        var outcome = quorum.WaitForAppended();

        _bench.Until(() => outcome.IsCompleted);
        Assert.Equal(AppendOutcome.NotLeader, outcome.Result);
    }

    [Fact]
    public void A_voter_whose_disk_has_failed_reveals_no_epoch()
    {
        var (failed, asking) = (_bench.Others[0], new NodeId(9));
        _bench.Node(failed).FailDirectory("data", "a test says so");
        var call = new VoteCall(
            "three", new(asking, Uuid.Zero), new(failed, Uuid.Zero), new LeaderEpoch(9), default, true);

        var response = _bench.Ask<VoteResponse>(failed, 9093, QuorumWire.Write(call), version: 2)!;

        var read = QuorumWire.Read(response)!;
        Assert.Equal((ErrorCode.KafkaStorageError, LeaderEpoch.None), (read.Error, read.Epoch));
    }

    [Fact]
    public void A_restarted_follower_knows_the_leader_that_it_has_saved()
    {
        var (leader, follower) = (_bench.Controller, _bench.Others[0]);
        _bench.Crash(follower, CrashKind.Process);
        _bench.World.Restart(follower);

        _bench.Until(() => _bench.IsReady);

        Assert.Equal(leader, _bench.Node(follower).Metadata.Controller);
    }

    /// <summary>The Raft core would count the additionally removed records as stored.</summary>
    [Fact]
    public void A_truncation_that_meets_a_damaged_offset_stops_the_metadata()
    {
        var old = _bench.Controller;
        var machine = _bench.World.Node(old);
        _bench.World.RunForMs(1_000);
        var position = machine.Disks[0].Contents(Segment)!.Length;
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("committed", 1, 1)], 5_000));
        _bench.World.RunForMs(1_000);
        _bench.Separate(old);
        var uncommitted = new CreateTopicsRequest
        {
            Topics = [new() { Name = "uncommitted", NumPartitions = 1, ReplicationFactor = 1 }],
        };
        _bench.Connect(old, 9092).Send(uncommitted, 7, 0);
        _bench.World.RunForMs(8_000);
        _bench.Overwrite(old, Segment, position + 4, 1);

        _bench.Reunite(old);

        _bench.Until(() => _bench.Node(old).Metadata.Problem is not null);
        Assert.Contains("has damaged or unreadable records", _bench.Node(old).Metadata.Problem);
    }

    /// <summary>A controller that is not active may have old ACLs, or none after a restart.</summary>
    [Theory]
    [InlineData(true, ErrorCode.None)]
    [InlineData(false, ErrorCode.NotController)]
    public void Only_the_active_controller_denies_a_forwarded_request(bool isActive, ErrorCode expected)
    {
        var bench = new ClusterBench(seed: 1, count: 3, settings:
        [
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:ANONYMOUS",
        ]);
        var alice = new RequestAccess(null, new("User:alice", "n100"), ApiKey.UpdateFeatures, 2, "c");
        var envelope = Envelopes.Wrap(
            new BufferPool(0, poison: false), new UpdateFeaturesRequest(), alice, toKafka: false);

        var asked = isActive ? bench.Controller : bench.Others[0];
        var response = bench.Ask<EnvelopeResponse>(asked, 9093, envelope, version: 0)!;

        Assert.Equal(expected, response.ErrorCode);
    }

    /// <summary>The connection goes silent in its handshake, as when the controller loses power.</summary>
    [Theory]
    [InlineData(400)]
    [InlineData(500)]
    [InlineData(600)]
    public void A_broker_gives_up_a_silent_handshake_within_its_session(long silentAfterMs)
    {
        string[] settings = ["broker.session.timeout.ms=6000", "controller.quorum.fetch.timeout.ms=60000"];
        var bench = new ClusterBench(seed: 1, count: 3, heartbeatMs: 50, settings: settings);
        var (controller, broker, network) = (bench.Controller, bench.Others[0], bench.World.Network);
        network.SetDelay(controller, broker, new Delay(200 * Instant.TicksPerMs));
        network.ResetConnections(controller, broker);
        bench.World.RunForMs(silentAfterMs);
        Assert.NotEqual(0, network.ForgetConnections(controller, broker));
        network.SetDelay(controller, broker, default);

        var image = bench.Node(controller).Metadata.Image;
        var until = bench.World.Now.PlusMs(15_000);
        Assert.False(bench.World.RunWhile(() => !image.Broker(broker)!.IsFenced, until));
    }
}
