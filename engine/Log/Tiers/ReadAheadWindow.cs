using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// The number of blocks that are downloaded ahead of one sequential reader. It doubles while the reader waits
/// for a distant store. It halves when the downloads slow each other, because they would then time out.
/// </summary>
internal sealed class ReadAheadWindow(IShard shard)
{
    private const int GrowthMax = 8;
    private const long LatencyMsMax = 1_000;    // a longer download waits for bandwidth

    private readonly int _least = shard.Knobs.TierBlocksAhead;
    private long _fastestMs = LatencyMsMax;

    public int Blocks { get; private set; } = shard.Knobs.TierBlocksAhead;

    /// <summary>Call when the reader has reached a block whose download has ended.</summary>
    public void OnReached(long downloadMs, bool hasWaited)
    {
        // A segment's last block is small and fast, and a store can slow down. So an old minimum fades.
        _fastestMs = downloadMs <= _fastestMs ? downloadMs
            : Blocks == _least ? long.Min(LatencyMsMax, _fastestMs + 1 + (_fastestMs / 16))
            : _fastestMs;
        if (downloadMs > 4 * _fastestMs)
        {
            Blocks = int.Max(_least, Blocks / 2);
        }
        else if (hasWaited && downloadMs <= 2 * _fastestMs)
        {
            // A near store needs few blocks, and more would only take memory.
            var most = long.Min(GrowthMax * _least, _fastestMs / shard.Knobs.TierMsPerBlockAhead);
            if (Blocks < most)
            {
                shard.Trace.Mark("tier-window-grown");
                Blocks = (int)long.Min(most, 2 * Blocks);
            }
        }
        Invariant.Assert(Blocks >= _least);
    }
}
