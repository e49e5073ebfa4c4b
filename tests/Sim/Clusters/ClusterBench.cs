using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Node.Settings;
using Testbed.Sim;
using Testbed.Tests.Engine.Node;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Nodes that are broker and controller, with one client.</summary>
internal sealed class ClusterBench
{
    private const int Client = 100;
    public const int BrokerPort = 9092;

    private readonly SortedDictionary<int, Testbed.Node.Node> _nodes = [];    // of the newest starts
    private readonly string _logDirs;
    private readonly int _heartbeatMs;
    private readonly IReadOnlyList<string> _settings;
    private IShard _shard = null!;

    /// <param name="seed">Of all chance.</param>
    /// <param name="count">How many nodes.</param>
    /// <param name="logDirs">Of each node.</param>
    /// <param name="heartbeatMs">broker.heartbeat.interval.ms.</param>
    /// <param name="settings">More of them, as name=value; they count more than those of the bench.</param>
    /// <param name="knobs">Null for the usual internal limits.</param>
    /// <param name="disk">Null for the usual delays.</param>
    /// <param name="network">Null for the usual delays.</param>
    public ClusterBench(
        ulong seed,
        int count,
        string logDirs = "data",
        int heartbeatMs = 2_000,
        IReadOnlyList<string>? settings = null,
        Knobs? knobs = null,
        DiskOptions? disk = null,
        NetworkOptions? network = null)
    {
        (_logDirs, _heartbeatMs, _settings) = (logDirs, heartbeatMs, settings ?? []);
        World = new(new WorldOptions
        {
            Seed = seed,
            Knobs = knobs ?? Knobs.Usual,
            Disk = disk ?? new(),
            Network = network ?? new(),
        });
        Ids = [.. Enumerable.Range(1, count).Select(static id => new NodeId(id))];
        var options = new NodeOptions { DiskNames = logDirs.Split(',') };
        foreach (var id in Ids)
        {
            World.AddNode(id, shard => _ = Boot(shard), options);
        }
        World.AddNode(new NodeId(Client), Connect);
        Until(() => IsReady);
    }

    public World World { get; }

    public IReadOnlyList<NodeId> Ids { get; }

    /// <summary>Gives a node with remote.log.storage.url its store, from its next start on.</summary>
    public Func<NodeId, SimStore?> StoreOf { get => field ??= _ => World.Store; set; }

    /// <summary>Set it to collect the reasons of nodes that do not start, instead of failing.</summary>
    public List<string>? Refusals { get; set; }

    public ClusterClient Cluster { get; private set; } = null!;

    public Admin Admin { get; private set; } = null!;

    /// <summary>Every node that runs takes part.</summary>
    public bool IsReady => _nodes.Count == Ids.Count;

    public bool IsBooted(NodeId id) => _nodes.ContainsKey(id.Value);

    public Testbed.Node.Node Node(NodeId id) => _nodes[id.Value];

    /// <summary>The controller of the first running node that knows one.</summary>
    public NodeId Controller => _nodes.Values.Select(static it => it.Metadata.Controller)
        .FirstOrDefault(static id => id != NodeId.None, NodeId.None);

    /// <summary>All nodes but the one that decides.</summary>
    public IReadOnlyList<NodeId> Others => [.. Ids.Where(id => id != Controller)];

    /// <summary>The first node that runs.</summary>
    public NodeId Running => Ids.First(id => _nodes.ContainsKey(id.Value));

    /// <summary>Begins to stop a node in order.</summary>
    public void Stop(NodeId id) => World.Node(id).Shard!.Post(new Step(() => _ = _nodes[id.Value].Stop()), 0);

    public void Crash(NodeId id, CrashKind kind, CrashDamage damage = CrashDamage.Drawn)
    {
        _nodes.Remove(id.Value);
        World.Crash(id, kind, damage);
    }

    /// <summary>Changes one byte of a file on the first disk of a running node.</summary>
    public void Overwrite(NodeId id, string path, long position, byte value)
    {
        var disk = World.Node(id).Shard!.Disks[0];
        var opening = disk.Open(path, OpenMode.Existing);
        Until(() => opening.IsCompleted);
        var writing = disk.Write(opening.Result.File!, position, [new[] { value }]);
        Until(() => writing.IsCompleted);
    }

    /// <summary>Neither hears of the other.</summary>
    public void Separate(NodeId one, NodeId other)
    {
        World.Network.Cut(one, other);
        World.Network.Cut(other, one);
    }

    /// <summary>From all other nodes; the client still reaches it.</summary>
    public void Separate(NodeId one) => Ids.Where(id => id != one).ToList().ForEach(id => Separate(one, id));

    public void Reunite(NodeId one, NodeId other)
    {
        World.Network.Heal(one, other);
        World.Network.Heal(other, one);
    }

    public void Reunite(NodeId one) => Ids.Where(id => id != one).ToList().ForEach(id => Reunite(one, id));

    public void Until(Func<bool> condition, long limitMs = 60_000) => Assert.True(
        World.RunWhile(() => !condition(), World.Now.PlusMs(limitMs)), $"does not happen: {World.Violation}");

    /// <summary>Sends one request in a version of the test's choice; null when the node closes.</summary>
    public TResponse? Ask<TResponse>(NodeId node, int port, IRequest request, short version)
        where TResponse : class, IResponse<TResponse>
    {
        var client = Connect(node, port);
        client.Send(request, version, 0);
        Until(() => client.Answers.Count > 0 || client.Closed is not null);
        return client.Answers.Count > 0 ? client.Read<TResponse>(0, version) : null;
    }

    public RawClient Connect(NodeId node, int port)
    {
        var client = new RawClient(_shard, new NetworkAddress($"n{node}", port));
        Until(() => client.IsOpen);
        return client;
    }

    /// <summary>Does something where the client is, as soon as it gets to it.</summary>
    public void Do(Action action) => _shard.Post(new Step(action), 0);

    /// <summary>Runs a step of the client to its end.</summary>
    public T Run<T>(Func<EngineTask<T>> step)
    {
        var result = default(T)!;
        var isDone = false;
        _shard.Post(new Step(() => _ = Follow()), 0);
        Until(() => isDone);
        return result;

        async EngineTask Follow()
        {
            result = await step();
            isDone = true;
        }
    }

    /// <summary>Sends one record, and waits until it is stored.</summary>
    public void Send(Producer producer, ProducerRecord record)
    {
        var result = Run(async () => await producer.Send(record));
        Assert.True(result.IsStored, $"{result.Status} {result.Error}");
    }

    /// <summary>Sends so many records, all full of one byte, and waits for all answers.</summary>
    public void SendAll(
        TopicPartition to, int count, byte fill = 0, int valueBytes = 1_000, bool isSafe = true)
    {
        var options = new ProducerOptions
        {
            Acks = isSafe ? Acks.All : Acks.Leader,
            IsIdempotent = isSafe,
            LingerMs = 0,
        };
        var producer = new Producer(Cluster, options);
        Run(() => producer.Prepare(to.Topic, World.Now.PlusMs(10_000)));
        var value = new byte[valueBytes];
        Array.Fill(value, fill);
        var record = new ProducerRecord(to.Topic, null, value) { Partition = to.Partition };
        var told = new ToldResults();
        _shard.Post(new Step(() =>
        {
            for (var i = 0; i < count; i++)
            {
                producer.Send(record, told, i);
            }
        }), 0);
        Until(() => told.Results.Count == count);
        Assert.All(told.Results, static result => Assert.True(result.IsStored));
    }

    /// <summary>Has records deleted by their leader (DeleteRecords).</summary>
    public void DeleteBelow(NodeId leader, TopicPartition which, long offset, ErrorCode expected = default)
    {
        var part = new DeleteRecordsRequestPartition { PartitionIndex = which.Partition, Offset = offset };
        var topic = new DeleteRecordsRequestTopic { Name = which.Topic, Partitions = [part] };
        var request = new DeleteRecordsRequest { TimeoutMs = 5_000, Topics = [topic] };
        var told = Ask<DeleteRecordsResponse>(leader, BrokerPort, request, version: 2)!;
        Assert.Equal(expected, told.Topics[0].Partitions[0].ErrorCode);
    }

    /// <summary>Has the preferred leader lead again; does not wait for it.</summary>
    public void ElectPreferred(RawClient via, TopicPartition partition) =>
        via.Send(Election(partition, isUnclean: false), 2, 0);

    /// <summary>Checks twice, because a first check may only find that its connections have ended.</summary>
    public HealthCheck Health()
    {
        Run(() => HealthCheck.Run(new ClusterQueries(Cluster)));
        return Run(() => HealthCheck.Run(new ClusterQueries(Cluster)));
    }

    /// <summary>Has any replica lead where none does, whatever is lost by that.</summary>
    public ErrorCode ElectUncleanly(TopicPartition partition) =>
        Ask<ElectLeadersResponse>(Running, BrokerPort, Election(partition, isUnclean: true), 2)!
            .ReplicaElectionResults[0].PartitionResult[0].ErrorCode;

    /// <summary>Asks for other replicas of a topic's only partition; null takes that back.</summary>
    public ErrorCode Reassign(string topic, params int[]? replicas) => Reassign(topic, [0], replicas);

    /// <summary>The same for several partitions at once.</summary>
    public ErrorCode Reassign(string topic, IReadOnlyList<int> partitions, int[]? replicas)
    {
        var wish = new AlterPartitionReassignmentsRequestReassignableTopic
        {
            Name = topic,
            Partitions =
            [
                .. partitions.Select(index => new AlterPartitionReassignmentsRequestReassignablePartition
                {
                    PartitionIndex = index,
                    Replicas = replicas is null ? null : [.. replicas],
                }),
            ],
        };
        var request = new AlterPartitionReassignmentsRequest { Topics = [wish], TimeoutMs = 5_000 };
        var told = Ask<AlterPartitionReassignmentsResponse>(Controller, BrokerPort, request, version: 0)!;
        return told.Responses[0].Partitions[0].ErrorCode;
    }

    private static ElectLeadersRequest Election(TopicPartition partition, bool isUnclean)
    {
        var topic = new ElectLeadersRequestTopicPartitions
        {
            Topic = partition.Topic,
            Partitions = [partition.Partition],
        };
        return new ElectLeadersRequest
        {
            ElectionType = (sbyte)(isUnclean ? 1 : 0),
            TimeoutMs = 5_000,
            TopicPartitions = [topic],
        };
    }

    private async EngineTask Boot(IShard shard)
    {
        var id = shard.Id.Node.Value;
        var voters = Ids.Select(static node => $"{node}@n{node}:9093");
        var given = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["node.id"] = $"{id}",
            ["process.roles"] = "broker,controller",
            ["cluster.id"] = "three",
            ["listeners"] = $"PLAINTEXT://n{id}:9092,CONTROLLER://n{id}:9093",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.voters"] = string.Join(',', voters),
            ["log.dirs"] = _logDirs,
            ["broker.heartbeat.interval.ms"] = $"{_heartbeatMs}",
        };
        foreach (var setting in _settings)
        {
            given[setting.Split('=', 2)[0]] = setting.Split('=', 2)[1];
        }
        var reading = NodeSettingsReader.Read(given, $"n{id}");
        Assert.Empty(reading.Errors);
        var store = StoreUrl.Of(reading.Settings!.Values) is null ? null : StoreOf(shard.Id.Node);
        var node = new Testbed.Node.Node(shard, reading.Settings) { Store = store?.Connect((SimShard)shard) };
        Assert.Null(node.Listen());
        var outcome = await node.Boot();
        if (outcome.Problem is { } problem && Refusals is not null)
        {
            Refusals.Add(problem);
            return;
        }
        Assert.Null(outcome.Problem);
        _nodes[id] = node;
    }

    private void Connect(IShard shard)
    {
        _shard = shard;
        Cluster = new ClusterClient(shard, new ClusterOptions
        {
            Bootstrap = [.. Ids.Select(static id => new NetworkAddress($"n{id}", 9092))],
            RequestTimeoutMs = 2_000,
            MetadataTimeoutMs = 2_000,
            Connections = new ConnectionOptions { SetupTimeoutMs = 1_000 },
        });
        Admin = new Admin(Cluster);
    }

    private sealed class Step(Action action) : IWork
    {
        public void Run(long token) => action();
    }
}
