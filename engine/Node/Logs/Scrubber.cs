using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Node.Settings;

namespace Testbed.Node.Logs;

/// <summary>
/// Reads all replicas slowly, as a consumer would, so that damage is found while the other copies are good.
/// It keeps no position across restarts, and therefore begins at a random replica.
/// </summary>
internal sealed class Scrubber(NodeContext node)
{
    private const long FirstPauseMs = 600_000;
    private const int ReadBytes = 1024 * 1024;

    private readonly long _bytesPerSecond = node.Settings.Values.Get(Setting.Log.ScrubBytesPerSecond);
    private readonly long _intervalMs = node.Settings.Values.Period(Setting.Log.ScrubIntervalMs);

    public async EngineTask Run()
    {
        var due = node.Shard.Now.PlusMs(long.Min(FirstPauseMs, _intervalMs));
        while (_bytesPerSecond > 0)
        {
            await node.Shard.Delay(long.Max(1, due > node.Shard.Now ? due.MsSince(node.Shard.Now) : 0));
            due = node.Shard.Now.PlusMs(_intervalMs);
            var all = node.Partitions.All.ToList();
            var first = all.Count > 1 ? node.Shard.Random("scrubber").Below(all.Count) : 0;
            foreach (var partition in all.Skip(first).Concat(all.Take(first)))
            {
                await Scrub(partition);
            }
        }
    }

    private async EngineTask Scrub(Partition partition)
    {
        var (log, end) = (partition.Log, partition.Log.WrittenEnd);
        for (var from = Offset.Zero; log.IsUsable && !partition.IsLocked;)
        {
            (from, end) = (Offset.Max(from, log.StartOffset), Offset.Min(end, log.WrittenEnd));
            if (from >= end || log.Store.SegmentOf(from) is not { } segment)
            {
                return;
            }
            var slice = await log.Read(from, end, ReadBytes, atLeastOne: true);
            var next = slice.SizeBytes > 0 ? await log.OffsetAfter(slice) : null;
            slice.Release();
            from = Offset.Max(from + 1, next ?? segment.EndOffset);
            await node.Shard.Delay(1 + (slice.SizeBytes * 1_000L / _bytesPerSecond));
        }
    }
}
