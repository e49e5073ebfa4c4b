using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Maintenance.Planning;

/// <summary>
/// Chooses the preferred leaders of the partitions that move anyway. It evens out both the number and the
/// bytes of the partitions that each broker leads. By number alone, a new broker that gets a few large
/// partitions would lead all of them.
/// </summary>
internal sealed class LeaderSpreader
{
    private readonly Dictionary<int, (long Count, long Bytes)> _led = [];
    private readonly long _meanBytes;
    private readonly bool _isByCount;

    private LeaderSpreader(List<PartitionLayout> partitions, bool isByCount)
    {
        _isByCount = isByCount;
        _meanBytes = Math.Max(1, partitions.Sum(SizeOf) / Math.Max(1, partitions.Count));
        partitions.ForEach(one => Count(one, 1));
    }

    /// <summary>Replaces the partitions at these indexes. Each change lowers a sum of squares.</summary>
    public static void Spread(List<PartitionLayout> partitions, List<int> moved, bool isByCount)
    {
        var spreader = new LeaderSpreader(partitions, isByCount);
        for (var isImproved = true; isImproved;)
        {
            isImproved = false;
            foreach (var index in moved)
            {
                var chosen = spreader.WithBestLeader(partitions[index]);
                isImproved |= chosen.Replicas[0] != partitions[index].Replicas[0];
                partitions[index] = chosen;
            }
        }
    }

    private long SizeOf(PartitionLayout partition) =>
        _isByCount ? 0 : partition.Replicas.Max(static one => one.SizeBytes);

    /// <summary>The present leader wins a tie. An offline replica leads only if it did before.</summary>
    private PartitionLayout WithBestLeader(PartitionLayout partition)
    {
        Count(partition, -1);
        var sizeBytes = SizeOf(partition);
        var best = partition.Replicas.Where(static (one, index) => index == 0 || one.Path is not null)
            .MinBy(one => Cost(_led.GetValueOrDefault(one.Broker), sizeBytes))!;
        var chosen = partition with { Replicas = [best, .. partition.Replicas.Where(one => one != best)] };
        Count(chosen, 1);
        return chosen;
    }

    /// <summary>Ranks brokers by the growth of bytes squared plus (count times mean size) squared.</summary>
    private Int128 Cost((long Count, long Bytes) led, long sizeBytes) =>
        ((Int128)led.Bytes * sizeBytes) + ((Int128)led.Count * _meanBytes * _meanBytes);

    private void Count(PartitionLayout partition, int sign)
    {
        var leader = partition.Replicas[0].Broker;
        var (count, bytes) = _led.GetValueOrDefault(leader);
        _led[leader] = (count + sign, bytes + (sign * SizeOf(partition)));
    }
}
