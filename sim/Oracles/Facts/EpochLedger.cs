using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Records the batches that were appended in each leader epoch of a partition, on any node.
/// </summary>
/// <param name="topicId">The topic id, which changes if the topic is deleted and recreated.</param>
internal sealed class EpochLedger(string topicId)
{
    private readonly Dictionary<int, Offset> _starts = [];
    private readonly Dictionary<int, Offset> _ends = [];
    private readonly Dictionary<(int Epoch, long BaseOffset), uint> _checksums = [];

    public string TopicId => topicId;

    /// <summary>
    /// Whether the partition was compacted, so followers may get batches with records removed.
    /// </summary>
    public bool IsCompacted { get; set; }

    /// <summary>Returns the end offset of the epoch, or zero if it has no batches.</summary>
    public Offset EndOf(LeaderEpoch epoch) => _ends.GetValueOrDefault(epoch.Value);

    /// <summary>
    /// Returns the epoch's first offset in this ledger. A ledger that was reset after data loss lacks earlier
    /// batches, which followers may still replicate.
    /// </summary>
    public Offset StartOf(LeaderEpoch epoch) => _starts.GetValueOrDefault(epoch.Value);

    /// <summary>Whether any node has appended this batch before.</summary>
    public bool Has(in BatchAppended batch) =>
        _checksums.TryGetValue((batch.Epoch.Value, batch.BaseOffset.Value), out var crc)
        && (crc == batch.Crc || IsCompacted);

    /// <summary>Whether any node has appended another batch at this offset of the epoch.</summary>
    public bool HasOther(in BatchAppended batch) =>
        _checksums.ContainsKey((batch.Epoch.Value, batch.BaseOffset.Value)) && !Has(batch);

    public void OnAppended(in BatchAppended batch)
    {
        if (!_starts.TryAdd(batch.Epoch.Value, batch.BaseOffset) && batch.BaseOffset > EndOf(batch.Epoch))
        {
            // A reset ledger learns from replicas that are compacted, or at different offsets. The batches in
            // the gap may follow.
            _starts[batch.Epoch.Value] = batch.BaseOffset;
        }
        _ends[batch.Epoch.Value] = Offset.Max(EndOf(batch.Epoch), batch.EndOffset);
        _checksums.TryAdd((batch.Epoch.Value, batch.BaseOffset.Value), batch.Crc);
    }
}
