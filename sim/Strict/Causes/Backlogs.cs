using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Sim.Runs;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Records when a replica has been behind with its writes, as with tiny segments. A batch must have waited
/// behind several other writes, so a replica that only sleeps or hangs has no backlog.
/// </summary>
internal sealed class Backlogs(Cluster cluster) : IOracle
{
    private const long WaitedMsMin = 250;
    private const int WritesBeforeMin = 3;
    private const long SpreadEveryMs = 100;

    private readonly Dictionary<TopicPartition, List<(Offset End, Instant At)>> _appends = [];
    private readonly Dictionary<(NodeId, TopicPartition), Writes> _writes = [];
    private readonly Dictionary<NodeId, Instant> _delayedAt = [];
    private readonly Dictionary<NodeId, Instant> _spreadAt = [];

    /// <summary>When any node was last delayed; 0 if none was.</summary>
    public Instant LastAt { get; private set; }

    private Instant Now => cluster.World.Now;

    /// <summary>Whether a backlog may have delayed the node's responses, from this time on.</summary>
    public Excuse ExcuseFor(NodeId node, Instant since) => Excuse.Backlog.If(
        _delayedAt.TryGetValue(node, out var time) && time.PlusMs(Disturbances.SettleMs) >= since);

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is BatchAppended batch)
        {
            OnAppended(batch);
        }
        else if (happened is LogWritten written)
        {
            OnWritten(node, written);
        }
    }

    private void OnAppended(in BatchAppended batch)
    {
        if (!_appends.TryGetValue(batch.Partition, out var appends))
        {
            appends = [];
            _appends.Add(batch.Partition, appends);
        }
        if (appends.Count == 0 || appends[^1].End < batch.EndOffset)
        {
            appends.Add((batch.EndOffset, Now));
        }
    }

    private void OnWritten(NodeId node, in LogWritten written)
    {
        if (!_writes.TryGetValue((node, written.Partition), out var writes))
        {
            writes = new Writes();
            _writes.Add((node, written.Partition), writes);
        }
        if (writes.Times.Count == WritesBeforeMin)
        {
            var thirdLastAt = writes.Times.Dequeue();
            var appendedAt = FirstAbove(_appends[written.Partition], writes.End);
            if (appendedAt < thirdLastAt && Now.MsSince(appendedAt) > WaitedMsMin)
            {
                Spread(node);
            }
        }
        writes.Times.Enqueue(Now);
        writes.End = written.EndOffset;
    }

    /// <summary>Returns when any replica first had the batch that follows the offset.</summary>
    private static Instant FirstAbove(List<(Offset End, Instant At)> appends, Offset offset)
    {
        var index = appends.BinarySearch((offset + 1, default));
        index = index < 0 ? ~index : index;
        return index < appends.Count ? appends[index].At : Instant.Never;
    }

    /// <summary>
    /// A follower fetches all partitions together, so it delays each of its leaders. Every broker depends on
    /// the leaders of the internal topics.
    /// </summary>
    private void Spread(NodeId node)
    {
        LastAt = Now;
        _delayedAt[node] = Now;
        if (_spreadAt.TryGetValue(node, out var time) && Now.MsSince(time) < SpreadEveryMs)
        {
            return;
        }
        _spreadAt[node] = Now;
        var image = cluster.Oracles.NewestMetadata;
        foreach (var topic in image.Topics)
        {
            foreach (var partition in topic.Partitions.Where(it => it.Replicas.Contains(node.Value)))
            {
                _delayedAt[partition.Leader] = Now;
                if (TopicNames.IsInternal(topic.Name))
                {
                    cluster.Machines.ForEach(machine => _delayedAt[machine.Node.Id] = Now);
                    return;
                }
            }
        }
    }

    private sealed class Writes
    {
        public Queue<Instant> Times { get; } = [];

        public Offset End { get; set; }
    }
}
