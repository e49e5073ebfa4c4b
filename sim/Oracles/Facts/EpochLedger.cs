using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Records the batches that were appended in each leader epoch of a partition, on any node. A ledger that was
/// reset after data loss learns from replicas that are compacted, or at different offsets. It then has gaps,
/// whose batches other replicas may still append.
/// </summary>
/// <param name="topicId">The topic id, which changes if the topic is deleted and recreated.</param>
internal sealed class EpochLedger(string topicId)
{
    private readonly List<(int Epoch, Offset Start, Offset End)> _ranges = [];
    private readonly Dictionary<(int Epoch, long BaseOffset), uint> _checksums = [];

    public string TopicId => topicId;

    /// <summary>
    /// Whether the partition was compacted, so followers may get batches with records removed.
    /// </summary>
    public bool IsCompacted { get; set; }

    /// <summary>Whether any node has appended this batch before.</summary>
    public bool Has(in BatchAppended batch) =>
        _checksums.TryGetValue((batch.Epoch.Value, batch.BaseOffset.Value), out var crc)
        && (crc == batch.Crc || IsCompacted);

    /// <summary>Whether any node has appended a batch of the epoch that contains the offset.</summary>
    public bool HasAssigned(LeaderEpoch epoch, Offset offset)
    {
        foreach (var range in _ranges)
        {
            if (range.Epoch == epoch.Value && range.Start <= offset && offset < range.End)
            {
                return true;
            }
        }
        return false;
    }

    public void OnAppended(in BatchAppended batch)
    {
        if (!_checksums.TryAdd((batch.Epoch.Value, batch.BaseOffset.Value), batch.Crc))
        {
            return;
        }
        if (_ranges is [.., var last] && last.Epoch == batch.Epoch.Value && last.End == batch.BaseOffset)
        {
            _ranges[^1] = last with { End = batch.EndOffset };
        }
        else
        {
            _ranges.Add((batch.Epoch.Value, batch.BaseOffset, batch.EndOffset));
        }
    }
}
