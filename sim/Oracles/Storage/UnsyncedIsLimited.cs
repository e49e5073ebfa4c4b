using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Histories;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a log has no more unsynced records than flush.messages and flush.ms allow. Written offsets
/// come from the nodes' trace events, and synced offsets from the simulated disks.
/// </summary>
/// <remarks>flush.ms is checked with a tolerance, because a sync may have to wait for a slow disk.</remarks>
internal sealed class UnsyncedIsLimited(Func<string, UnsyncedLimit> limitOf) : IOracle
{
    public const string PromiseId = "S10";

    private const long ToleranceMs = 5_000;

    private readonly StoredLogs _durable = new(static _ => true);
    private readonly Dictionary<int, WrittenTimes> _nodes = [];

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        _durable.OnTrace(world, node, time, happened);
        if (!_nodes.TryGetValue(node.Value, out var times))
        {
            times = new WrittenTimes();
            _nodes.Add(node.Value, times);
        }
        times.OnEvent(time);
        if (happened is not NodeCrashed)    // a dead node no longer tells which replicas it has removed
        {
            CheckTimes(world, node, times);
        }
        switch (happened)
        {
            case LogWritten log when limitOf(log.Partition.Topic) is var limit && limit != UnsyncedLimit.None:
                world.Promises.Count(PromiseId, world.Damage.ExcuseFor(world.Node(node)));
                times.Add(log.Partition, log.EndOffset, limit.Ms);
                CheckRecords(world, node, log, limit.Records);
                break;
            case LogOpened log:
                times.Forget(log.Partition);
                break;
            case LogTruncating log:
                times.Forget(log.Partition);
                break;
            case LogWentOffline log:    // its disk takes no more syncs
                times.Forget(log.Partition);
                break;
            case NodeCrashed:
                times.Clear();
                break;
            default:
                break;
        }
    }

    private void CheckRecords(World world, NodeId node, in LogWritten log, long recordsMax)
    {
        var oldest = log.EndOffset.Value - recordsMax;
        if (oldest >= 0 && _durable.Missing(world, node, log.Partition, new Offset(oldest)) is { } problem)
        {
            var limit = $"all below {log.EndOffset} counts as written with flush.messages={recordsMax}";
            Fail(world, node, log.Partition, $"{limit}, and {problem}");
        }
    }

    private void CheckTimes(World world, NodeId node, WrittenTimes times)
    {
        while (times.TakeOlder(ToleranceMs) is { } old)
        {
            // A replica that was removed from the node is exempt, even while the files of a new replica with
            // the same name are being created.
            var isThere = world.Node(node).View is not { } view || view.Find(old.Partition) is not null;
            var wasStalled = world.Node(node).Disks.Any(it => it.StalledUntil.PlusMs(old.AgeMs) > world.Now);
            if (isThere
                && !wasStalled && _durable.Missing(world, node, old.Partition, old.End - 1) is { } problem)
            {
                Fail(world, node, old.Partition, $"{old.End} was written {old.AgeMs} ms ago, {problem}");
            }
        }
    }

    private static void Fail(World world, NodeId node, TopicPartition partition, string problem)
    {
        var words = $"{partition}: flush.messages or flush.ms was exceeded: {problem}";
        world.Fail(new BrokenPromise(PromiseId, words), node);
    }
}
