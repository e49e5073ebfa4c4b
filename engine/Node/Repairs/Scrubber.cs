using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Node.Settings;

namespace Testbed.Node.Repairs;

/// <summary>
/// Scrubs all replicas slowly, so that damage is found while the other copies are good. It keeps no position
/// across restarts, and therefore begins at a random replica.
/// </summary>
internal sealed class Scrubber(NodeContext node, ReplicaDisputes disputes) : ILogDirectoryListener
{
    private const long FirstPauseMs = 600_000;
    private const long UrgentBytesPerSecond = 100 * 1024 * 1024;

    private readonly long _bytesPerSecond = node.Settings.Values.Get(Setting.Log.ScrubBytesPerSecond);
    private readonly long _intervalMs = node.Settings.Values.Period(Setting.Log.ScrubIntervalMs);

    public bool IsStopped { get; set; }

    public async EngineTask Run()
    {
        var due = node.Shard.Now.PlusMs(long.Min(FirstPauseMs, _intervalMs));
        while (_bytesPerSecond > 0 && !IsStopped)
        {
            await node.Shard.Delay(long.Max(1, due > node.Shard.Now ? due.MsSince(node.Shard.Now) : 0));
            due = node.Shard.Now.PlusMs(_intervalMs);
            var all = node.Partitions.All.ToList();
            var first = all.Count > 1 ? node.Shard.Random("scrubber").Below(all.Count) : 0;
            foreach (var partition in all.Skip(first).Concat(all.Take(first)).TakeWhile(_ => !IsStopped))
            {
                await Scrub(partition, _bytesPerSecond, static _ => true);
            }
        }
    }

    /// <param name="partition">The replica.</param>
    /// <param name="bytesPerSecond">The highest rate.</param>
    /// <param name="progress">Is told the bytes of each piece, and returns false to stop.</param>
    public EngineTask<ScrubFinding?> Scrub(Partition partition, long bytesPerSecond, Func<int, bool> progress)
    {
        var limiter = new ByteRateLimiter(bytesPerSecond, node.Shard.Now);
        return new ReplicaScrub(node, partition, disputes).Run(async bytes =>
        {
            limiter.Spend(bytes);
            await node.Shard.Delay(long.Max(1, limiter.PauseMs(node.Shard.Now)));
            return progress(bytes) && !IsStopped;
        });
    }

    void ILogDirectoryListener.OnFailed(LogDirectory directory)
    {
    }

    void ILogDirectoryListener.OnDamageSuspected(TopicPartition name)
    {
        if (node.Find(name.Topic, name.Partition) is { } partition)
        {
            _ = Scrub(partition, UrgentBytesPerSecond, static _ => true);
        }
    }
}
