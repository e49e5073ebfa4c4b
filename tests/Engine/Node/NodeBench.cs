using System;
using System.Collections.Generic;
using System.Text;
using Testbed.Foundation;
using Testbed.Node;
using Testbed.Node.Boot;
using Testbed.Node.Settings;
using Testbed.Sim;
using Testbed.Sim.Oracles;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>A whole node in a simulated world, watched by its oracles, with raw clients.</summary>
internal sealed class NodeBench
{
    private static readonly NodeId Broker = new(1);
    private static readonly NodeId ClientNode = new(2);
    private NodeSettings _settings;
    private IShard _clientShard = null!;
    private Testbed.Node.Node? _node;    // of the newest start

    public const int BrokerPort = 9092;

    public NodeBench(ulong seed, params string[] settings)
        : this(seed, null, settings)
    {
    }

    /// <summary>With disks that have faults from the beginning.</summary>
    public NodeBench(ulong seed, IDiskFaults? faults, params string[] settings)
    {
        _settings = Read(settings);
        World = new World(seed);
        Oracles = OracleSet.AddTo(World, static topic => topic == "__cluster_metadata");
        var options = new NodeOptions { DiskNames = _settings.AllDirectories };
        World.AddNode(Broker, shard => _ = Boot(shard), options);
        foreach (var disk in World.Node(Broker).Disks)
        {
            disk.Faults = faults;
        }
        World.AddNode(ClientNode, shard => _clientShard = shard);
        Until(() => Outcome is not null);
    }

    public World World { get; }

    public OracleSet Oracles { get; }

    /// <summary>How the newest start of the node ended.</summary>
    public BootOutcome? Outcome { get; private set; }

    /// <summary>Buffers that the node holds.</summary>
    public int BrokerLeases => World.Node(Broker).Shard!.Buffers.OutstandingCount;

    /// <summary>Where clients live.</summary>
    public IShard ClientShard => _clientShard;

    public long ClientWallMs => _clientShard.WallMs;

    public SimNode Machine => World.Node(Broker);

    public Testbed.Node.Node Node => _node!;

    public NodeStatus Status => _node!.Describe(isComplete: true);

    /// <summary>Replaces the settings for the next start. The machine keeps its disks.</summary>
    public void Configure(params string[] settings) => _settings = Read(settings);

    /// <summary>Restarts the node with the limits of this heap.</summary>
    public NodeBench WithHeap(int mebibytes)
    {
        Machine.Memory = new MemoryBudget(mebibytes * 1024L * 1024);
        Restart();
        return this;
    }

    public RawClient Connect(int port = BrokerPort)
    {
        var client = new RawClient(_clientShard, new NetworkAddress("n1", port));
        Until(() => client.IsOpen || client.Closed is not null);
        return client;
    }

    /// <param name="kind">How the node ends.</param>
    /// <param name="whileDown">Changes the machine before the node restarts.</param>
    public void Crash(CrashKind kind, Action<SimNode>? whileDown = null)
    {
        Outcome = null;
        World.Crash(Broker, kind);
        whileDown?.Invoke(World.Node(Broker));
        World.Restart(Broker);
        Until(() => Outcome is not null);
    }

    /// <summary>Stops the node as a person would, and starts it again.</summary>
    public void Restart()
    {
        Stop();
        Crash(CrashKind.Process);
    }

    /// <summary>Stops the node as a person would; its process is still there.</summary>
    public void Stop()
    {
        var stopped = _node!.Stop();
        Until(() => stopped.IsCompleted);
    }

    /// <summary>The same, asked for twice at once.</summary>
    public void StopTwice()
    {
        var (first, second) = (_node!.Stop(), _node.Stop());
        Until(() => first.IsCompleted && second.IsCompleted);
    }

    public void Until(Func<bool> condition)
    {
        if (!World.RunWhile(() => !condition(), World.Now.PlusMs(60_000)))
        {
            throw new InvalidOperationException($"does not happen: {World.Violation}");
        }
    }

    public void RunForMs(long ms) => World.RunForMs(ms);

    public TResponse Ask<TResponse>(RawClient client, IRequest request, short version)
        where TResponse : class, IResponse<TResponse>
    {
        var answer = client.Answers.Count;
        client.Send(request, version, answer);
        Until(() => client.Answers.Count > answer || client.Closed is not null);
        return client.Read<TResponse>(answer, version);
    }

    public void CreateTopic(RawClient client, string name, int partitions = 1, params string[] settings)
    {
        var creation = Creation(name, partitions);
        foreach (var setting in settings)
        {
            creation.Topics[0].Configs.Add(new CreateTopicsRequestCreatableTopicConfig
            {
                Name = setting.Split('=')[0],
                Value = setting.Split('=')[1],
            });
        }
        var error = Ask<CreateTopicsResponse>(client, creation, 7).Topics[0].ErrorCode;
        if (error != ErrorCode.None)
        {
            throw new InvalidOperationException($"topic {name}: {error}");
        }
    }

    public static CreateTopicsRequest Creation(string name, int partitions) => new()
    {
        Topics =
        [
            new CreateTopicsRequestCreatableTopic
            {
                Name = name,
                NumPartitions = partitions,
                ReplicationFactor = 1,
            },
        ],
    };

    public static DeleteTopicsRequest Deletion(string name) => new()
    {
        TimeoutMs = 9_000,
        Topics = [new DeleteTopicsRequestDeleteTopicState { Name = name }],
    };

    public ProduceRequest Produce(
        string topic, string? value, short acks = -1, int partition = 0, string? key = null, long ageMs = 0)
    {
        var builder = new RecordBatchBuilder(_clientShard.Buffers);
        builder.Begin(RecordBatchOptions.Default);
        builder.Append(
            _clientShard.WallMs - ageMs,
            key is null ? OptionalBytes.Null : Encoding.UTF8.GetBytes(key),
            value is null ? OptionalBytes.Null : Encoding.UTF8.GetBytes(value));
        var batch = builder.Build();
        var part =
            new ProduceRequestPartitionProduceData
            {
                Index = partition,
                Records = RecordData.Copied(batch.Memory.ToArray()),
            };
        batch.Release();
        var request = new ProduceRequest { Acks = acks, TimeoutMs = 5_000 };
        request.TopicData.Add(new ProduceRequestTopicProduceData { Name = topic, PartitionData = [part] });
        return request;
    }

    public static FetchRequest Fetch(string topic, long offset, int waitMs, int minBytes = 1)
    {
        var part = new FetchRequestPartition { FetchOffset = offset, PartitionMaxBytes = 1_000_000 };
        var request = new FetchRequest { MaxWaitMs = waitMs, MinBytes = minBytes };
        request.Topics.Add(new FetchRequestTopic { Topic = topic, Partitions = [part] });
        return request;
    }

    /// <summary>Values of all records in the topic's first partition.</summary>
    public List<string> Fetched(RawClient client, string topic)
    {
        var values = new List<string>();
        var next = 0L;
        while (true)
        {
            var part = Ask<FetchResponse>(client, Fetch(topic, next, waitMs: 0), 12)
                .Responses[0].Partitions[0];
            Assert.Equal(ErrorCode.None, part.ErrorCode);
            if (part.Records.SizeBytes == 0)
            {
                return values;
            }
            var batches = new RecordBatchReader(part.Records.Memory.Span);
            while (batches.TryRead(out var batch))
            {
                var records = new RecordReader(batch.Body, batch.RecordsCount);
                while (records.TryRead(out var record))
                {
                    values.Add(Encoding.UTF8.GetString(record.Value.Bytes));
                }
                next = batch.LastOffset + 1;
            }
        }
    }

    private static NodeSettings Read(string[] settings)
    {
        var given = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            ["node.id"] = "1",
            ["listeners"] = "PLAINTEXT://n1:9092",
            ["log.dirs"] = "data",
        };
        foreach (var setting in settings)
        {
            given[setting.Split('=')[0]] = setting.Split('=', 2)[1];
        }
        var reading = NodeSettingsReader.Read(given, "n1");
        return reading.Settings
            ?? throw new ArgumentException(string.Join("; ", reading.Errors), nameof(settings));
    }

    private async EngineTask Boot(IShard shard)
    {
        var store = StoreUrl.Of(_settings.Values) is null ? null : World.Store.Connect((SimShard)shard);
        _node = new Testbed.Node.Node(shard, _settings) { Store = store };
        var problem = _node.Listen();
        Outcome = problem is not null ? new BootOutcome(problem) : await _node.Boot();
    }
}
