using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>
/// A group of each kind of members in one cluster. While records are written, brokers are killed or stopped,
/// one at a time, and so is a member of each group, whose place another takes: twice, or twenty times with
/// TESTBED_LONG_TESTS=1.
/// </summary>
public sealed class GroupsUnderFaults : IAsyncLifetime
{
    private const string Topic = "numbers";
    private const int PartitionCount = 6;
    private const int OffsetsPartitionCount = 12;
    private const int RecordsPerSecond = 500;

    private static readonly int FaultCount = LongTheoryAttribute.IsWanted ? 20 : 2;
    private static readonly TimeSpan CommitLimit = TimeSpan.FromSeconds(120);

    private static readonly string[] Settings =
    [
        .. FaultRun.Settings,
        "min.insync.replicas=2",
        $"offsets.topic.num.partitions={OffsetsPartitionCount}",
        "group.consumer.min.session.timeout.ms=1000",
        $"group.consumer.session.timeout.ms={MemberProgram.SessionMs}",
        "group.consumer.min.heartbeat.interval.ms=500",
        "group.consumer.heartbeat.interval.ms=500",
    ];

    private readonly List<FaultyGroup> _groups = [];
    private Dictionary<string, LoggedHistory> _histories = [];

    internal WrittenRecords Written { get; private set; } = null!;

    internal FaultyGroup Group(MemberKind kind) => _groups.Single(group => group.Kind == kind);

    internal LoggedHistory History(MemberKind kind) => _histories[Group(kind).Name];

    public async Task InitializeAsync()
    {
        var kinds = Enum.GetValues<MemberKind>()
            .Where(static kind => MemberKindDataAttribute.SkipReason(kind) is null).ToList();
        if (kinds.Count == 0)
        {
            return;
        }
        await using var cluster = await ClusterProcesses.Start(new LoopbackNetwork(), Settings);
        var topic = new ReplicatedTopic(cluster, Topic, PartitionCount);
        await topic.Create();
        _groups.AddRange(kinds.Select(kind => new FaultyGroup(kind, cluster, Topic)));
        await using (var records = new SteadyRecords(cluster, Topic, RecordsPerSecond))
        {
            await All(static group => group.Begin());
            for (var fault = 0; fault < FaultCount; fault++)
            {
                await Strike(cluster, topic, fault);
            }
            await records.Finish();
        }
        await CommitAll(cluster);
        await All(static group => group.End());
        await AwaitEndOfKafkaJs(cluster);
        Written = await WrittenRecords.Read(cluster, Topic);
        await cluster.Stop();
        _histories = GroupsLog.Read([.. cluster.Nodes.Select(static node => node.Directory)]);
    }

    public async Task DisposeAsync()
    {
        foreach (var group in _groups)
        {
            await group.DisposeAsync();
        }
    }

    /// <summary>In turn, a broker is killed while members leave, or stopped while they are killed.</summary>
    private async Task Strike(ClusterProcesses cluster, ReplicatedTopic topic, int fault)
    {
        var node = cluster.Nodes[fault % ClusterProcesses.NodeCount];
        var isKilled = fault % 2 == 0;
        var replaced = All(group => group.Replace(!isKilled));
        await (isKilled ? node.Kill() : node.Stop());
        await replaced;
        await node.Restart();
        await topic.IsInSync();
        await new ReplicatedTopic(cluster, GroupsLog.Topic, OffsetsPartitionCount).IsInSync();
    }

    private Task All(Func<FaultyGroup, Task> step) => Task.WhenAll(_groups.Select(step));

    /// <summary>Waits until all groups have committed the ends of all partitions.</summary>
    private async Task CommitAll(ClusterProcesses cluster)
    {
        var since = Stopwatch.StartNew();
        var late = _groups.Where(static group => group.Failure is null).ToList();
        while (late.Count > 0 && since.Elapsed < CommitLimit)
        {
            var names = late.SelectMany(static group => new[] { "--group", group.Name });
            var run = await ClientProgram.Run(
                cluster.TestbedCommand(["groups", "--describe", "--json", .. names]));
            using var described = JsonDocument.Parse(run.Succeeded(cluster.Node(1)).Output);
            late = [.. late.Zip(described.RootElement.EnumerateArray())
                .Where(static one => !IsAtEnd(one.Second)).Select(static one => one.First)];
        }
        late.ForEach(static group => group.Fail("has not committed the ends of all partitions"));
    }

    /// <summary>
    /// kafkajs ignores errors when it leaves, and does not leave while it restarts. Such a member stays until
    /// its session ends.
    /// </summary>
    private async Task AwaitEndOfKafkaJs(ClusterProcesses cluster)
    {
        var since = Stopwatch.StartNew();
        var group = _groups.Find(static it => it is { Kind: MemberKind.KafkaJs, Failure: null });
        while (group is not null && since.Elapsed < CommitLimit)
        {
            var run = await ClientProgram.Run(
                cluster.TestbedCommand(["groups", "--describe", "--json", "--group", group.Name]));
            using var described = JsonDocument.Parse(run.Succeeded(cluster.Node(1)).Output);
            if (described.RootElement[0].GetProperty("state").GetString() == "Empty")
            {
                return;
            }
        }
    }

    private static bool IsAtEnd(JsonElement group)
    {
        var offsets = group.GetProperty("offsets").EnumerateArray().ToList();
        return offsets.Count == PartitionCount && offsets.TrueForAll(static one =>
            one.GetProperty("lag") is { ValueKind: JsonValueKind.Number } lag && lag.GetInt64() == 0);
    }
}
