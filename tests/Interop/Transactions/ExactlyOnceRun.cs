using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Three brokers, a steady input, and transactional programs that each process all of it.</summary>
internal sealed class ExactlyOnceRun : IAsyncDisposable
{
    public const string Input = "numbers";

    private const int PartitionCount = 3;
    private const int CoordinatorPartitionCount = 6;
    private const int RecordsPerSecond = 100;

    private readonly List<Processor> _processors = [];
    private SteadyRecords? _records;

    private ExactlyOnceRun(ClusterProcesses cluster) => Cluster = cluster;

    /// <summary>Settings for a cluster with few coordinator partitions and quick timeouts.</summary>
    public static string[] Settings { get; } =
    [
        "min.insync.replicas=2",
        $"offsets.topic.num.partitions={CoordinatorPartitionCount}",
        $"transaction.state.log.num.partitions={CoordinatorPartitionCount}",
        "transaction.abort.timed.out.transaction.cleanup.interval.ms=1000",
        "group.streams.min.heartbeat.interval.ms=1000", "group.streams.heartbeat.interval.ms=1000",
        "group.streams.min.session.timeout.ms=10000", "group.streams.session.timeout.ms=10000",
    ];

    public ClusterProcesses Cluster { get; }

    public static async Task<ExactlyOnceRun> Start() =>
        new(await ClusterProcesses.Start(new LoopbackNetwork(), Settings));

    /// <summary>Starts the input and the programs, and waits for the first commit of each.</summary>
    public async Task Begin(IReadOnlyList<ProcessorKind> kinds)
    {
        await Task.WhenAll(kinds.Select(static kind => kind.ToString()).Append(Input)
            .Select(topic => new ReplicatedTopic(Cluster, topic, PartitionCount).Create()));
        _records = new SteadyRecords(Cluster, Input, RecordsPerSecond);
        _processors.AddRange(kinds.Select(kind => new Processor(kind, Cluster, Input)));
        await AllCommitMore();
    }

    public Task AllCommitMore() => Task.WhenAll(_processors.Select(static one => one.CommitsMore()));

    /// <summary>Waits until the replicas of the input and of both coordinator topics are in sync.</summary>
    public Task IsInSync() => Task.WhenAll(
        new ReplicatedTopic(Cluster, Input, PartitionCount).IsInSync(),
        new ReplicatedTopic(Cluster, GroupsLog.Topic, CoordinatorPartitionCount).IsInSync(),
        new ReplicatedTopic(Cluster, "__transaction_state", CoordinatorPartitionCount).IsInSync());

    /// <summary>Ends the input, lets the programs catch up, and checks their output.</summary>
    public async Task<Dictionary<ProcessorKind, ProcessorResult>> Finish()
    {
        await _records!.Finish();
        var input = await CommittedReader.ReadAll(Cluster, Input);
        Assert.Equal(_records.WrittenCount, input.Count);
        var results = await Task.WhenAll(_processors.Select(one => one.Finish(input)));
        return _processors.Select(static one => one.Kind).Zip(results).ToDictionary();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var processor in _processors)
        {
            await processor.DisposeAsync();
        }
        if (_records is not null)
        {
            await _records.DisposeAsync();
        }
        await Cluster.DisposeAsync();
    }
}
