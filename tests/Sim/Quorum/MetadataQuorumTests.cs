using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Quorum;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim;

/// <summary>Three replicas of the metadata log with disks and a network.</summary>
public sealed class MetadataQuorumTests
{
    private const int Count = 3;
    private const int Seeds = 6;
    private const int Troubles = 15;

    private QuorumLedger _ledger = new();
    private readonly List<QuorumMachine> _machines = [];
    private World _world = new(seed: 1);

    [Fact]
    public void Three_replicas_elect_a_leader_and_commit_what_it_appends()
    {
        Start(seed: 1);
        Run(10_000);
        Assert.Equal(1, _ledger.LeadersCount);
        Assert.True(_ledger.AcknowledgedCount > 500, $"{_ledger.AcknowledgedCount} records are committed");
        Assert.Single(_machines.Select(static machine => machine.Quorum!.Leader).Distinct());
    }

    [Fact]
    public void A_seed_gives_the_same_run_each_time()
    {
        Assert.Equal(HashOfRun(), HashOfRun());

        ulong HashOfRun()
        {
            Start(seed: 8);
            Run(3_000);
            _world.Crash(LeaderMachine().Id, CrashKind.PowerCut);
            Run(5_000);
            return _world.Trace.Hash.Value;
        }
    }

    [Theory]
    [InlineData(CrashKind.Process)]
    [InlineData(CrashKind.PowerCut)]
    public void When_the_leader_crashes_another_goes_on(CrashKind kind)
    {
        Start(seed: 2);
        Run(10_000);
        var acknowledged = _ledger.AcknowledgedCount;
        var leader = _machines[0].Quorum!.Leader;
        _world.Crash(leader, kind);
        Run(10_000);
        Assert.Equal(2, _ledger.LeadersCount);
        Assert.True(_ledger.AcknowledgedCount > acknowledged + 100, "nothing more is committed");

        _world.Restart(leader);
        AssertAgreement();
    }

    [Fact]
    public void A_leader_that_stops_hands_over_at_once()
    {
        Start(seed: 6);
        Run(5_000);
        _ = LeaderMachine().Quorum!.Stop();
        Run(200);
        Assert.Equal(2, _ledger.LeadersCount);
    }

    [Fact]
    public void An_administrator_sees_the_quorum_and_changes_it()
    {
        Start(seed: 7, observers: 1);
        Run(5_000);
        var leader = LeaderMachine().Id.Value;
        var partition = new DescribeQuorumRequestPartitionData();
        var topic =
            new DescribeQuorumRequestTopicData { TopicName = MetadataQuorum.Topic, Partitions = [partition] };
        var about = new DescribeQuorumRequest { Topics = [topic] };
        var seen = Ask<DescribeQuorumResponse>(10, leader, about).Topics[0].Partitions[0];
        Assert.Equal([1, 2, 3], seen.CurrentVoters.Select(static one => one.ReplicaId).Order());
        Assert.Equal([4], seen.Observers.Select(static one => one.ReplicaId));
        Assert.All(seen.CurrentVoters, static one => Assert.True(one.LogEndOffset > 0));

        var other = leader % Count + 1;
        var key = QuorumMachine.Voter(other).Key;
        var removal = new RemoveRaftVoterRequest
        {
            ClusterId = "cluster",
            VoterId = other,
            VoterDirectoryId = key.Directory,
        };
        var refused = Ask<RemoveRaftVoterResponse>(11, other, removal);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, refused.ErrorCode);
        Assert.Equal(ErrorCode.None, Ask<RemoveRaftVoterResponse>(12, leader, removal).ErrorCode);
        seen = Ask<DescribeQuorumResponse>(13, leader, about).Topics[0].Partitions[0];
        Assert.Equal(2, seen.CurrentVoters.Count);
        Assert.Equal(2, seen.Observers.Count);

        removal.ClusterId = "another";
        refused = Ask<RemoveRaftVoterResponse>(14, leader, removal);
        Assert.Equal(ErrorCode.InconsistentClusterId, refused.ErrorCode);
    }

    [Fact]
    public void A_voter_has_to_answer_at_its_address()
    {
        Start(seed: 8, observers: 1);
        Run(5_000);
        var leader = LeaderMachine();
        var host = new AddRaftVoterRequestListener { Name = "CONTROLLER", Host = "nowhere", Port = 9093 };
        var addition = new AddRaftVoterRequest
        {
            ClusterId = "cluster",
            VoterId = 4,
            VoterDirectoryId = QuorumMachine.Voter(4).Key.Directory,
            Listeners = [host],
            TimeoutMs = 2_000,
        };
        var refused = Ask<AddRaftVoterResponse>(10, leader.Id.Value, addition);
        Assert.Equal(ErrorCode.RequestTimedOut, refused.ErrorCode);
        Assert.Contains("nowhere:9093", refused.ErrorMessage);

        // A node that would reject the request anyway does not try the address first.
        addition.ClusterId = "another";
        refused = Ask<AddRaftVoterResponse>(11, leader.Id.Value, addition);
        Assert.Equal(ErrorCode.InconsistentClusterId, refused.ErrorCode);
        addition.ClusterId = "cluster";
        refused = Ask<AddRaftVoterResponse>(12, leader.Id.Value % Count + 1, addition);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, refused.ErrorCode);

        (host.Host, host.Port) = ("n4", (ushort)QuorumMachine.AddressOf(4).Port);
        Assert.Equal(ErrorCode.None, Ask<AddRaftVoterResponse>(13, leader.Id.Value, addition).ErrorCode);
        Assert.Equal(4, leader.Quorum!.Voters.Count);
    }

    [Fact]
    public void Where_the_leader_listens_is_believed_of_nobody_from_another_cluster()
    {
        Start(seed: 9, observers: 1);
        Run(5_000);
        var leader = LeaderMachine();
        Assert.Equal(ErrorCode.None, Await(leader.Quorum!.AddVoter(QuorumMachine.Voter(4))));
        var follower = _machines.First(machine => machine != leader);
        var told = new BeginQuorumEpochRequest
        {
            ClusterId = "another",
            Topics =
            [
                new BeginQuorumEpochRequestTopicData
                {
                    TopicName = MetadataQuorum.Topic,
                    Partitions =
                    [
                        new BeginQuorumEpochRequestPartitionData
                        {
                            LeaderId = leader.Id.Value,
                            LeaderEpoch = leader.Quorum.Epoch.Value,
                        },
                    ],
                },
            ],
            LeaderEndpoints =
            [
                new() { Name = "CONTROLLER", Host = "nowhere", Port = 9093 },
            ],
        };
        var refused = Ask<BeginQuorumEpochResponse>(10, follower.Id.Value, told);
        Assert.Equal(ErrorCode.InconsistentClusterId, refused.ErrorCode);
        var before = follower.Quorum!.HighWatermark;
        Run(1_000);
        Assert.True(follower.Quorum.HighWatermark > before, "the follower has lost its leader");
        Assert.Equal(1, _ledger.LeadersCount);
    }

    [Fact]
    public void A_replica_that_was_away_for_long_comes_back_by_a_snapshot()
    {
        Start(seed: 3);
        Run(5_000);
        var away = _machines.First(machine => machine.Id != machine.Quorum!.Leader).Id;
        _world.Crash(away, CrashKind.PowerCut);
        Run(10_000);
        var loaded = _ledger.SnapshotsCount;
        AssertAgreement();
        Assert.Equal(loaded + 2, _ledger.SnapshotsCount);    // its own, and then the leader's
    }

    [Fact]
    public void A_replica_that_has_caught_up_becomes_a_voter_and_the_leader_may_go()
    {
        Start(seed: 4, observers: 1);
        Run(5_000);
        var leader = LeaderMachine();
        Assert.Equal(ErrorCode.None, Await(leader.Quorum!.AddVoter(QuorumMachine.Voter(4))));
        Assert.Equal(ErrorCode.None, Await(leader.Quorum!.RemoveVoter(leader.Quorum.Self)));
        Run(5_000);

        Assert.NotEqual(leader, LeaderMachine());
        Assert.All(_machines, static machine => Assert.Equal(3, machine.Quorum!.Voters.Count));
        Assert.Equal(2, _ledger.LeadersCount);
        AssertAgreement();
    }

    [Fact]
    public void A_replica_that_has_lost_its_disk_owes_nobody_a_vote_until_it_joins_anew()
    {
        Start(seed: 5);
        Run(5_000);
        var leader = LeaderMachine();
        var unlucky = _machines.First(machine => machine != leader);
        _world.Crash(unlucky.Id, CrashKind.PowerCut);
        _world.Node(unlucky.Id).Disks[0].Wipe();
        unlucky.DisksLost++;
        _world.Restart(unlucky.Id);
        Run(5_000);
        var lost = QuorumMachine.Voter(unlucky.Id.Value);
        var found = QuorumMachine.Voter(unlucky.Id.Value, disksLost: 1);
        Assert.True(unlucky.Quorum!.HighWatermark > Offset.Zero);
        Assert.False(unlucky.Quorum.Voters.Has(found.Key));

        Assert.Equal(ErrorCode.DuplicateVoter, Await(leader.Quorum!.AddVoter(found)));
        Assert.Equal(ErrorCode.None, Await(leader.Quorum.RemoveVoter(lost.Key)));
        Assert.Equal(ErrorCode.None, Await(leader.Quorum.AddVoter(found)));
        AssertAgreement();
        Assert.True(unlucky.Quorum.Voters.Has(found.Key));
    }

    /// <summary>
    /// Seeds draw who crashes or is cut off, when and how; one replica, two or all of them.
    /// </summary>
    [Fact]
    public void Crashes_power_cuts_and_cut_links_lose_nothing_that_was_committed()
    {
        for (var seed = 1; seed <= Seeds; seed++)
        {
            Start((ulong)seed);
            var random = new Prng((ulong)seed);
            for (var i = 0; i < Troubles; i++)
            {
                Run(random.Between(1, 4_000));
                Trouble(random, new NodeId(1 + random.Below(Count)), new NodeId(1 + random.Below(Count)));
            }
            AssertAgreement();
        }
    }

    private void Trouble(Prng random, NodeId node, NodeId other)
    {
        switch (random.Below(4))
        {
            case 0 when node != other:
                _world.Network.Cut(node, other);
                break;
            case 1:
                _world.Network.HealAll();
                break;
            case var _ when _world.Node(node).Shard is null:
                _world.Restart(node);
                break;
            default:
                _world.Crash(node, random.Chance(1, 2) ? CrashKind.PowerCut : CrashKind.Process);
                break;
        }
    }

    private void Start(ulong seed, int observers = 0)
    {
        _world = new World(seed);
        _machines.Clear();
        var voters = VoterSet.Of(Enumerable.Range(1, Count).Select(static id => QuorumMachine.Voter(id)));
        _ledger = new QuorumLedger();
        for (var id = 1; id <= Count + observers; id++)
        {
            // Others than the voters find out who leads.
            var known = id <= Count ? voters : VoterSet.Empty;
            _machines.Add(new QuorumMachine(_world, new NodeId(id), known, _ledger));
        }
    }

    private TResponse Ask<TResponse>(int client, int machine, IRequest request)
        where TResponse : class, IResponse =>
        QuorumClient.Ask<TResponse>(_world, new NodeId(client), QuorumMachine.AddressOf(machine), request);

    private QuorumMachine LeaderMachine() =>
        _machines.Single(static machine => machine.Quorum!.Leader == machine.Id);

    private T Await<T>(EngineTask<T> task)
    {
        var isDone = _world.RunWhile(() => !task.IsCompleted, _world.Now.PlusMs(5_000));
        Assert.True(isDone, $"{_world.Violation}");
        return task.GetAwaiter().GetResult();
    }

    private void Run(long ms) =>
        Assert.True(_world.RunForMs(ms), $"seed {_world.Seed}: {_world.Violation}\n{_world.Error}");

    /// <summary>All nodes are up again: soon all have everything that was ever committed.</summary>
    private void AssertAgreement()
    {
        _world.Network.HealAll();
        foreach (var node in _world.Nodes.Where(static node => node.Shard is null))
        {
            _world.Restart(node.Id);
        }
        Run(10_000);
        var end = _ledger.CommittedEnd;
        var haveAll = _world.RunWhile(
            () => !_machines.All(machine => machine.Quorum?.HighWatermark >= end), _world.Now.PlusMs(10_000));
        Assert.True(haveAll, $"seed {_world.Seed}: a replica stays behind {end}; {_world.Violation}");
    }
}
