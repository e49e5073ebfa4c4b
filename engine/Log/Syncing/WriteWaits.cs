using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Measures how long the appends in one directory wait for its disk. It runs on the shard, so it also sees a
/// disk thread that never returns. Long work that delays no append, such as a compaction, does not count.
/// </summary>
internal sealed class WriteWaits(IShard shard)
{
    private readonly LinkedList<Wait> _waits = new();    // the oldest first
    private readonly DelayMeter _meter = new();

    public long OldestMs => _waits.First is { } oldest ? shard.Now.MsSince(oldest.Value.Since) : 0;

    public bool IsStalled => OldestMs >= DelayMeter.StallMs;

    public Slowness Slowness => _meter.Rate(OldestMs, shard.Now);

    /// <param name="ofLog">Each log has one node, which is in the list while the log waits.</param>
    /// <param name="bytes">The size of the batch.</param>
    public void OnAppended(LinkedListNode<Wait> ofLog, int bytes)
    {
        if (ofLog.List is null)
        {
            ofLog.Value = new(shard.Now, 0);
            _waits.AddLast(ofLog);
        }
        ofLog.Value = ofLog.Value with { Bytes = ofLog.Value.Bytes + bytes };
    }

    public void OnStored(LinkedListNode<Wait> ofLog, bool isAll)
    {
        if (ofLog.List is not null)
        {
            _meter.Add(shard.Now.MsSince(ofLog.Value.Since), ofLog.Value.Bytes, shard.Now);
            _waits.Remove(ofLog);
        }
        if (!isAll)
        {
            OnAppended(ofLog, 0);
        }
    }

    public void Forget(LinkedListNode<Wait> ofLog)
    {
        if (ofLog.List is not null)
        {
            _waits.Remove(ofLog);
        }
    }

    internal readonly record struct Wait(Instant Since, long Bytes);
}
