using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Followers;
using Testbed.Node.Metadata;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Placement;

/// <summary>
/// Tells the controller how slow this broker and its peers are, and follows its decision. A change is
/// reported at once. <see cref="SickBrokers"/> has the rule.
/// </summary>
/// <remarks>
/// A demoted broker whose metadata log is stalled cannot learn the new leaders. It refuses records, and
/// closes the connections that ask it for metadata.
/// </remarks>
internal sealed class SicknessWatch(NodeContext node, ReplicaFetchers fetchers, Action sendHeartbeat)
    : IRoleWatcher, IMetadataWatcher, IWork
{
    private const long LookMs = 250;
    private const long AloneMs = 10_000;    // an idle single node should rarely wake up

    private readonly bool _judgesPeers = !node.Settings.Values.IsGiven(Setting.Replica.LagTimeMaxMs);
    private readonly DelayMeter _timers = new();
    private readonly WaitList _joins = new(node.Shard);    // woken when another broker is known
    private List<Peer> _peers = [];
    private (Slowness Disk, Slowness Process, bool IsCordoned) _own;
    private List<Uuid> _earlyAckTopics = [];    // of the last heartbeat
    private Instant _pausedUntil;
    private List<int> _demoted = [];
    private bool _hasNewRole;

    private bool IsAlone => !node.Image.Brokers.Skip(1).Any();

    public void Start()
    {
        node.Self.Watch(this);
        node.Metadata.Watch(this);
        _ = Watch();
    }

    public void AddTo(BrokerHeartbeatRequest request)
    {
        (request.DiskSlowness, request.DiskDelayMs) = ((sbyte)_own.Disk.Level, _own.Disk.DelayMs);
        (request.ProcessSlowness, request.ProcessDelayMs) = ((sbyte)_own.Process.Level, _own.Process.DelayMs);
        request.RefusesLeadership = IsCordoned();
        request.EarlyAckTopics = _earlyAckTopics = EarlyAckTopics();
        request.HasStoppedEarlyAcks = node.Self.EarlyAcks.AreStopped;
        request.Peers = _peers.ConvertAll(static it => new BrokerHeartbeatRequestPeer
        {
            BrokerId = it.Broker,
            BrokerEpoch = it.Epoch,
            AsLeader = (sbyte)it.AsLeader.Level,
            AsFollower = (sbyte)it.AsFollower.Level,
            DelayMs = Slowness.Worse(it.AsLeader, it.AsFollower).DelayMs,
        });
    }

    public void OnResponse(BrokerHeartbeatResponse response)
    {
        var worst = response.DemotedBroker;
        _demoted = worst < 0 ? [] : [worst, .. response.OtherDemotedBrokers];
        node.Self.Demoted = _judgesPeers ? _demoted : [];
        if (node.Self.Demoted.Count > 0)
        {
            node.Self.IsrKeeper?.CheckAll();
        }
        CheckDeposed();
        if (CheckEarlyAcks())
        {
            sendHeartbeat();
        }
    }

    /// <summary>The former leader may be demoted, and writes wait until it has left the ISR.</summary>
    void IRoleWatcher.OnRoleChanged(Partition partition)
    {
        if (!_hasNewRole && partition is { Leading.Assignment.Isr.Count: > 1, Epoch.Value: > 0 })
        {
            _hasNewRole = true;
            node.Shard.Post(this, 0);
        }
    }

    void IMetadataWatcher.OnChanged(IReadOnlyCollection<Uuid> topics)
    {
        if (!IsAlone)
        {
            _joins.WakeAll();
        }
    }

    void IWork.Run(long token)
    {
        _hasNewRole = false;
        sendHeartbeat();
    }

    private bool IsDemoted() => _demoted.Contains(node.Settings.NodeId.Value);

    private bool IsCordoned() => node.Values.InForce.Get(Setting.Controller.LeadershipCordoned);

    private List<Uuid> EarlyAckTopics() =>
        node.Self.EarlyAcks.Topics(node.Partitions.All, mayForget: _demoted.Count == 0);

    /// <summary>Returns true if the controller must learn of a change.</summary>
    private bool CheckEarlyAcks()
    {
        var (acks, isUnfit) = (node.Self.EarlyAcks, IsDemoted() || IsCordoned());
        var hasChanged = acks.AreStopped != isUnfit;
        acks.AreStopped = isUnfit;
        return hasChanged || !EarlyAckTopics().SequenceEqual(_earlyAckTopics);
    }

    private async EngineTask Watch()
    {
        while (true)
        {
            var (began, pauseMs) = (node.Shard.Now, IsAlone ? AloneMs : LookMs);
            if (IsAlone)
            {
                await _joins.Wait(began.PlusMs(pauseMs));
            }
            else
            {
                await node.Shard.Delay(pauseMs);
            }
            Look(long.Max(0, node.Shard.Now.MsSince(began) - pauseMs));
        }
    }

    private void Look(long lateMs)
    {
        var now = node.Shard.Now;
        _timers.Add(lateMs, bytes: 0, now);

        // After a pause of this process, all work looks late until its completions have been read.
        _pausedUntil = lateMs >= DelayMeter.SlightWaitMs ? now.PlusMs(LookMs) : _pausedUntil;
        var isPaused = now < _pausedUntil;
        var disk = isPaused
            ? _own.Disk
            : node.Directories.Select(static it => it.Waits.Slowness).Aggregate(Slowness.Worse);
        var own = (Disk: disk, Process: _timers.Rate(waitMs: 0, now), IsCordoned: IsCordoned());
        var peers = isPaused || !_judgesPeers ? [] : RatePeers();

        // The size of a delay changes all the time, so it waits for the next heartbeat.
        var hasChanged = own.Disk.Level != _own.Disk.Level || own.Process.Level != _own.Process.Level
            || own.IsCordoned != _own.IsCordoned || !LevelsOf(peers).SequenceEqual(LevelsOf(_peers));
        (_own, _peers) = (own, peers);
        CheckDeposed();
        if (CheckEarlyAcks() || hasChanged)
        {
            sendHeartbeat();
        }
    }

    private static IEnumerable<(int, long, SlownessLevel, SlownessLevel)> LevelsOf(List<Peer> peers) => peers
        .Where(static it => Slowness.Worse(it.AsLeader, it.AsFollower).Level != SlownessLevel.None)
        .Select(static it => (it.Broker, it.Epoch, it.AsLeader.Level, it.AsFollower.Level));

    private List<Peer> RatePeers()
    {
        var peers = new SortedDictionary<int, (Slowness AsLeader, Slowness AsFollower)>();
        foreach (var (broker, slowness) in fetchers.Leaders.Where(static it => it.Slowness is not null))
        {
            peers[broker] = (slowness!.Value, default);
        }
        foreach (var (broker, epoch, slowness) in node.Self.Delays.Rate())
        {
            if (epoch == EpochOf(broker) && (slowness.Level == SlownessLevel.None || IsAwaited(broker)))
            {
                peers[broker] = (peers.GetValueOrDefault(broker).AsLeader, slowness);
            }
            else
            {
                node.Self.Delays.Forget(broker);
            }
        }
        return [.. peers.Select(
            it => new Peer(it.Key, EpochOf(it.Key), it.Value.AsLeader, it.Value.AsFollower))];

        long EpochOf(int broker) => node.Image.Broker(new NodeId(broker))?.Epoch ?? -1;
    }

    /// <summary>A follower that is still opening its log, or catching up, delays no write.</summary>
    private bool IsAwaited(int broker) => node.Partitions.All.Any(it =>
        it.Leading?.Find(broker) is { End.Value: >= 0 } follower
        && (follower.IsInIsr || _demoted.Contains(broker)));

    private void CheckDeposed()
    {
        var wasDeposed = node.Self.Silence.IsDeposed;
        node.Self.Silence.IsDeposed = IsDemoted() && node.Quorum!.Waits.IsStalled;
        if (node.Self.Silence.IsDeposed && !wasDeposed)
        {
            node.Shard.Trace.Mark("stalled-leader-deposed");

            // Coordinators have a timeout of their own, and producers would wait for half a minute.
            var led =
                node.Partitions.All.Where(static it => it.IsCutOff && !TopicNames.IsInternal(it.Name.Topic));
            foreach (var partition in led.ToList())
            {
                partition.Waits.FailAppends(ErrorCode.NotLeaderOrFollower);
            }
        }
    }

    private readonly record struct Peer(int Broker, long Epoch, Slowness AsLeader, Slowness AsFollower);
}
