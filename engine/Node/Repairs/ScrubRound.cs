using System.Globalization;
using Testbed.Foundation;
using Testbed.Node.Replication;

namespace Testbed.Node.Repairs;

/// <summary>
/// The position of the background scrub. A round visits the replicas in the order of their ids, and the next
/// round begins one interval after it has begun. So a node that restarts often still reaches every record.
/// </summary>
/// <param name="BeganMs">When the round began, in Unix milliseconds.</param>
/// <param name="Replica">The replica that is being read; null if the round is over.</param>
/// <param name="Offset">That replica's records below this offset are done.</param>
internal sealed record ScrubRound(long BeganMs, ReplicaId? Replica, Offset Offset)
{
    /// <summary>The state of a node that has no stored position. Its first round is due at once.</summary>
    public static ScrubRound None => new(long.MaxValue, null, Offset.Zero);

    /// <summary>A round that has begun in the future has met a wrong clock, and proves nothing.</summary>
    public long WaitMs(long nowMs, long intervalMs) =>
        Replica is not null || BeganMs > nowMs ? 0 : long.Max(0, intervalMs - (nowMs - BeganMs));

    /// <summary>Returns this round if it is not over, and otherwise a new one.</summary>
    public ScrubRound Continued(long nowMs) =>
        Replica is null ? new(nowMs, default(ReplicaId), Offset.Zero) : this;

    /// <summary>
    /// Returns the offset from which this round must read a replica; null if it has done so.
    /// </summary>
    public Offset? StartOf(ReplicaId replica) => replica.CompareTo(Replica!.Value) switch
    {
        < 0 => null,
        0 => Offset,
        _ => Offset.Zero,
    };

    public ScrubRound At(ReplicaId replica, Offset offset)
    {
        Invariant.Assert(StartOf(replica) <= offset);
        return this with { Replica = replica, Offset = offset };
    }

    public ScrubRound Ended() => new(BeganMs, null, Offset.Zero);

    public string Format() =>
        Replica is var (topic, index) ? $"{BeganMs} {topic} {index} {Offset.Value}" : $"{BeganMs}";

    public static ScrubRound Parse(string line) => line.Split(' ') switch
    {
        [var began] when Number(began) is { } beganMs => new(beganMs, null, Offset.Zero),
        [var began, var id, var index, var offset] when Uuid.TryParse(id, out var topic)
            && (Number(began), Number(index), Number(offset)) is ({ } beganMs, { } number, { } from) =>
            new(beganMs, new(topic, (int)number), new Offset(from)),
        _ => None,
    };

    private static long? Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
