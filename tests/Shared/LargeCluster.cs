using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Settings;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Shared;

/// <summary>
/// A simulated cluster of three controllers, one complete broker, and stand-ins for the other brokers. Each
/// operation returns when the running controllers and the complete broker have applied its result.
/// </summary>
internal sealed class LargeCluster
{
    private const string ClusterId = "bGFyZ2UtY2x1c3Rlci0wMQ";
    private const int CompleteBroker = 4;

    private static readonly int[] Controllers = [1, 2, 3];

    private readonly SortedDictionary<int, Node.Node> _nodes = [];    // the running nodes that have booted
    private readonly SortedDictionary<int, StandInBroker> _standIns = [];
    private readonly World _world = new(seed: 1);
    private int _topicCount;

    public LargeCluster(int brokerCount)
    {
        var controllers = Controllers.Select(static id => new NetworkAddress($"n{id}", 9093));
        foreach (var id in Enumerable.Range(1, Controllers.Length + brokerCount))
        {
            _world.AddNode(new NodeId(id), shard => _ = id <= CompleteBroker
                ? Boot(shard, id)
                : (_standIns[id] = new(shard, controllers)).Run(ClusterId, new($"n{id}", 9092)));
        }
        Until(() => _nodes.Count == CompleteBroker && Image.LiveBrokers.Count() == brokerCount);
    }

    /// <summary>The metadata of the complete broker.</summary>
    public MetadataImage Image => Broker.Metadata.Image;

    public Node.Node Broker => _nodes[CompleteBroker];

    public Instant Now => _world.Now;

    /// <summary>Creates topics with three replicas, in requests that are as large as allowed.</summary>
    public void CreateTopics(int count, int partitionsEach)
    {
        var topics = Enumerable.Range(_topicCount, count).Select(it => new CreateTopicsRequestCreatableTopic
        {
            Name = $"team.topic-{it}",
            NumPartitions = partitionsEach,
            ReplicationFactor = 3,
        });
        _topicCount += count;
        foreach (var some in topics.Chunk(Limits.PartitionsPerRequest / partitionsEach))
        {
            var creation = Create(some);
            Until(() => creation.IsCompleted);
            var replicaCount = Image.PartitionsOn(new NodeId(CompleteBroker)).Count;
            Until(() => Broker.Partitions.All.Count() == replicaCount, stepMs: 100);
        }
    }

    /// <summary>Kills the processes of stand-ins at one moment, and waits until they are fenced.</summary>
    public void KillBrokers(int count)
    {
        var killed = _standIns.Keys.TakeLast(count).Select(static id => new NodeId(id)).ToList();
        killed.ForEach(Kill);
        Until(() => killed.TrueForAll(id => Image.Broker(id)!.IsFenced));
    }

    /// <summary>Kills the active controller, and waits until every stand-in has reached the next.</summary>
    public void KillController()
    {
        var killed = Broker.Metadata.Controller;
        Kill(killed);
        Until(() => Broker.Metadata.Controller != killed && Broker.Metadata.Controller != NodeId.None);
        var before = _standIns.Values.Select(static it => (Broker: it, it.HeartbeatCount)).ToList();
        Until(() => before.TrueForAll(static it => it.Broker.HeartbeatCount > it.HeartbeatCount));
    }

    /// <summary>Starts the killed controller on its disk.</summary>
    public void StartController() => Start(Controllers.Single(id => !_nodes.ContainsKey(id)));

    /// <summary>Kills the complete broker, and starts it on its disk.</summary>
    public void RestartBroker()
    {
        Kill(new NodeId(CompleteBroker));
        Start(CompleteBroker);
    }

    private void Kill(NodeId id)
    {
        _world.Crash(id, CrashKind.Process);
        _nodes.Remove(id.Value);
        _standIns.Remove(id.Value);
    }

    private void Start(int id)
    {
        _world.Restart(new NodeId(id));
        Until(() => _nodes.ContainsKey(id));
    }

    private void Until(Func<bool> isDone, long stepMs = 5)
    {
        var deadline = Now.PlusMs(600_000);
        while (!isDone() || _nodes.Values.Any(it => it.Metadata.Image.AppliedEnd != Image.AppliedEnd))
        {
            if (!_world.RunForMs(stepMs) || Now > deadline)
            {
                throw new InvalidOperationException($"the cluster is stuck: {_world.Report()}", _world.Error);
            }
        }
    }

    private async EngineTask Create(CreateTopicsRequestCreatableTopic[] topics)
    {
        var response = await _standIns.Values.First()
            .Ask<CreateTopicsResponse>(new CreateTopicsRequest { Topics = [.. topics] });
        Invariant.Assert(response.Topics.TrueForAll(static it => it.ErrorCode == ErrorCode.None));
    }

    private async EngineTask Boot(IShard shard, int id)
    {
        var isBroker = id == CompleteBroker;
        var reading = NodeSettingsReader.Read(
            [
                new("node.id", $"{id}"),
                new("cluster.id", ClusterId),
                new("log.dirs", shard.Disks[0].Name),
                new("process.roles", isBroker ? "broker" : "controller"),
                new("listeners", isBroker ? $"PLAINTEXT://n{id}:9092" : $"CONTROLLER://n{id}:9093"),
                new("controller.listener.names", "CONTROLLER"),
                new("controller.quorum.voters", "1@n1:9093,2@n2:9093,3@n3:9093"),
                new("replica.lag.time.max.ms", "86400000"),    // stand-ins never fetch
            ],
            $"n{id}");
        var node = new Node.Node(shard, reading.Settings!);
        _nodes[id] = (node.Listen() ?? (await node.Boot()).Problem) is { } problem
            ? throw new InvalidOperationException(problem)
            : node;
    }
}
