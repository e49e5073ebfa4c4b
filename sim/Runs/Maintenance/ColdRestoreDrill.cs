using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Procedures;
using Testbed.Maintenance.Queries;
using Testbed.Wire;
using Files = System.Collections.Generic.SortedDictionary<string, byte[]>;

namespace Testbed.Sim.Runs;

/// <summary>
/// Checks promise V14 for `maintain backup` and `maintain restore`, with real copies of the disks. A topic is
/// deleted after the backup. The restore must bring its records back. If the command leaves the directories
/// of one node as they are, a node must refuse to run instead, unless the records return all the same.
/// </summary>
internal sealed class ColdRestoreDrill : INodeControl, IProduceListener
{
    private const string Topic = "monday";
    private const int RecordCount = 20;
    private const long TimeoutMs = 10_000;

    private readonly Prng _random;
    private readonly DrillCluster _drill;
    private readonly int _brokerCount;
    private readonly SortedDictionary<int, List<Files>> _archives = [];
    private IShard? _operator;
    private int _acknowledgedCount;
    private int? _leftOut;
    private long _lateMs;    // of the start of the node that is left out

    public ColdRestoreDrill(World world)
    {
        _random = world.Stream("cold-restore");
        (int[] Controllers, int[] Brokers) shape = _random.Below(4) switch
        {
            0 => ([1, 2, 3], [1, 2, 3]),
            1 => ([1, 2, 3], [1, 2, 3, 4]),
            2 => ([1], [2, 3]),
            _ => ([1, 2, 3], [4, 5]),
        };
        _drill = new(world, "drill", shape.Controllers, shape.Brokers);
        _brokerCount = shape.Brokers.Length;
    }

    private World World => _drill.World;

    /// <summary>Returns what is wrong, or null.</summary>
    public string? Run()
    {
        var flaw = BackUp() ?? GoOn() ?? Restore();
        return World.Violation?.Promise.Words ?? flaw;
    }

    EngineOp<string?> INodeControl.Run(NodeAction action, int node, long? limitMs)
    {
        var (shard, ended) = (_operator!, new EngineOp<string?>(_operator!));
        if (action == NodeAction.Stop)
        {
            _drill.Stop(node, Report);
            return ended;
        }
        World.At(World.Now.PlusMs(_random.Between(1, 300)), () =>
        {
            Finish(action, node);
            Report();
        });
        return ended;

        void Report() => shard.Post(new ClosureWork(() => ended.Complete(null)), 0);
    }

    void IProduceListener.OnProduced(long token, in ProduceResult result) =>
        _acknowledgedCount += result.Error == ErrorCode.None ? 1 : 0;

    private string? BackUp()
    {
        _drill.Nodes.ForEach(_drill.Start);
        return _drill.AwaitHealth(static _ => true) ?? NullIfEmpty(_drill.Ask(Write))
            ?? Perform(it => it.Backup(_drill.Nodes, isDown: false));
    }

    private async EngineTask<string> Write(ClusterQueries queries)
    {
        var replicas = (short)_random.Between(1, int.Min(3, _brokerCount));
        await queries.Admin.CreateTopics([new NewTopic(Topic, 2, replicas)], TimeoutMs);
        var producer = new Producer(queries.Client, new ProducerOptions());
        for (var i = 0; i < RecordCount; i++)
        {
            producer.Send(new ProducerRecord(Topic, null, new byte[1]) { Partition = i % 2 }, this, i);
        }
        await producer.Flush(queries.Shard.Now.PlusMs(TimeoutMs));
        return _acknowledgedCount == RecordCount ? "" : "does not get its records";
    }

    /// <summary>Each restart may begin an epoch that the restored cluster has not had.</summary>
    private string? GoOn()
    {
        _drill.Ask(async queries => $"{await queries.Admin.DeleteTopics([Topic], TimeoutMs)}");
        foreach (var node in _random.Shuffled(_drill.Nodes).Take(_random.Below(3)))
        {
            _drill.End(node);
            World.RunForMs(_random.Between(1, 4_000));
            _drill.Start(node);
        }
        return _drill.AwaitHealth(static _ => true);
    }

    private string? Restore()
    {
        _leftOut = _random.Chance(3, 4) ? _random.Shuffled(_drill.Nodes)[0] : null;
        _lateMs = _random.Chance(1, 2) ? _random.Between(1, 15_000) : 0;
        var isDown = _random.Chance(1, 2);
        foreach (var node in isDown ? _drill.Nodes : [])
        {
            _drill.End(node, _random.Chance(1, 2) ? CrashKind.PowerCut : CrashKind.Process);
        }
        var failure = Perform(it => it.Restore(_drill.Nodes, isDown));
        if (_leftOut is null)
        {
            return failure ?? Loss();
        }
        _drill.Until(() => _drill.Refusals.Count > 0, _lateMs + TimeoutMs);
        return failure is null && Loss() is { } loss ? $"is called complete, and {loss}"
            : _drill.Refusals.Count == 0 ? Loss()
            : _drill.Refusals.Values.Where(static it => !it.Contains(": data", StringComparison.Ordinal))
                .Select(static it => $"ends a node without naming its directories: {it}").FirstOrDefault();
    }

    private string? Loss()
    {
        var count = _drill.Nodes.SelectMany(it => _drill.Running(it)?.Partitions.All ?? [])
            .Where(static it => it.Name.Topic == Topic)
            .GroupBy(static it => it.Name, static (_, all) => all.Max(static it => it.Log.EndOffset.Value))
            .Sum();
        return count == RecordCount ? null : $"leaves {count} of {RecordCount} records";
    }

    /// <summary>Returns the procedure's failure, or null.</summary>
    private string? Perform(Func<Procedures, EngineTask> procedure) => NullIfEmpty(_drill.Ask(async queries =>
    {
        _operator = queries.Shard;
        try
        {
            await procedure(new Procedures(queries, this, new SilentWatcher(), new() { WaitMs = 30_000 }));
            return "";
        }
        catch (MaintenanceException error)
        {
            return $"fails: {error.Message}";
        }
    }));

    private static string? NullIfEmpty(string? failure) => failure == "" ? null : failure ?? "does not end";

    private void Finish(NodeAction action, int node)
    {
        var disks = _drill.Machine(node).Disks;
        switch (action)
        {
            case NodeAction.Backup:
                _archives[node] = [.. disks.Select(static it => it.Snapshot())];
                break;
            case NodeAction.Restore when node != _leftOut:
                foreach (var (disk, files) in disks.Zip(_archives[node]))
                {
                    disk.Wipe();
                    disk.Restore(files);
                }
                break;
            case NodeAction.Start:
                World.At(World.Now.PlusMs(node == _leftOut ? _lateMs : 0), () => _drill.Start(node));
                break;
            default:
                break;
        }
    }
}
