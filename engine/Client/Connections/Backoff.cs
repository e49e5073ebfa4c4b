using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// Exponential backoff (<see cref="DoublingPause"/>) with 20% jitter, so that clients that failed together do
/// not retry together (KIP-580).
/// </summary>
internal sealed class Backoff(Prng random, long firstMs, long largestMs)
{
    private readonly DoublingPause _pause = new(firstMs, largestMs);

    public long NextMs()
    {
        var pause = _pause.NextMs();
        return random.Between(pause - pause / 5, pause + pause / 5);
    }

    public void Reset() => _pause.Reset();
}
