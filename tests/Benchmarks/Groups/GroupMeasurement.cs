using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Net;
using Testbed.Wire;

namespace Testbed.Tests.Benchmarks;

/// <summary>
/// Measures the rebalance time of a group on any broker: when all members join at once, when one more joins,
/// and when one leaves. With the default settings, most of that time is spent waiting for heartbeats.
/// </summary>
internal sealed class GroupMeasurement : IAsyncDisposable
{
    private const int PatienceMs = 120_000;

    private readonly ShardHost _host = new(new ShardOptions { Id = new ShardId(new NodeId(0), 0) });
    private readonly ClusterOptions _cluster;
    private readonly GroupOptions _group;
    private readonly List<MeasuredMember> _members = [];    // the shard's
    private readonly string _topic;
    private readonly int _partitions;

    private GroupMeasurement(NetworkAddress bootstrap, GroupProtocol protocol, int partitions)
    {
        _topic = $"measured-{Guid.NewGuid():N}";
        _partitions = partitions;
        _cluster = new ClusterOptions { Bootstrap = [bootstrap] };
        _group = new GroupOptions { GroupId = _topic, Protocol = protocol, OffsetReset = OffsetReset.Latest };
        _host.Start(static _ => { });
    }

    public static async Task Run(NetworkAddress address, int members, int partitions, FigureSink report)
    {
        foreach (var protocol in Enum.GetValues<GroupProtocol>())
        {
            await using var measurement = new GroupMeasurement(address, protocol, partitions);
            var allMs = await measurement.Begin(members - 1);
            var moreMs = await measurement.Settle(() => measurement.Join());
            var lessMs = await measurement.Settle(() => _ = measurement.Leave());
            report(
                $"{protocol} protocol: all join / one joins / one leaves",
                $"{allMs / 1e3:F1} / {moreMs / 1e3:F1} / {lessMs / 1e3:F1} s");
        }
    }

    public async ValueTask DisposeAsync()
    {
        _host.Stop();
        await _host.Completion;
    }

    private async Task<long> Begin(int members)
    {
        var isCreated = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _host.Post(() => _ = Create(isCreated));
        await isCreated.Task;
        return await Settle(() =>
        {
            for (var i = 0; i < members; i++)
            {
                Join();
            }
        });
    }

    private async EngineTask Create(TaskCompletionSource isCreated)
    {
        var cluster = new ClusterClient(_host, _cluster);
        var topic = new NewTopic(_topic, _partitions, 1);
        var created = await new Admin(cluster).CreateTopics([topic], PatienceMs);
        Invariant.Assert(created.IsOk && created.Value[0].Error == ErrorCode.None);
        cluster.Close();
        isCreated.SetResult();
    }

    /// <summary>Milliseconds from a change until all members have their share.</summary>
    private async Task<long> Settle(Action change)
    {
        var watch = Stopwatch.StartNew();
        _host.Post(change);
        while (true)
        {
            await Task.Delay(2);
            var isShared = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            _host.Post(() => isShared.SetResult(IsShared()));
            if (await isShared.Task)
            {
                return watch.ElapsedMilliseconds;
            }
            if (watch.ElapsedMilliseconds > PatienceMs)
            {
                throw new TimeoutException($"the group has not settled within {PatienceMs} ms");
            }
        }
    }

    private void Join() =>
        _members.Add(new MeasuredMember(new ClusterClient(_host, _cluster), _group, _topic));

    private async EngineTask Leave()
    {
        var last = _members[^1];
        _members.Remove(last);
        await last.Leave();
    }

    /// <summary>Whether each partition has one owner and assignment sizes differ by at most one.</summary>
    private bool IsShared()
    {
        var counts = _members.ConvertAll(static member => member.Assignment.Count);
        return counts.Sum() == _partitions
            && counts.Max() - counts.Min() <= 1
            && _members.SelectMany(static member => member.Assignment).Distinct().Count() == _partitions;
    }
}
