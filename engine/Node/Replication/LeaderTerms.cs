namespace Testbed.Node.Replication;

/// <summary>The settings that control a leader's ISR and high watermark.</summary>
/// <param name="LagMaxMs">replica.lag.time.max.ms: a follower that lags for longer leaves the ISR.</param>
/// <param name="MinInSync">min.insync.replicas: no record is committed while the ISR is smaller.</param>
public readonly record struct LeaderTerms(long LagMaxMs, int MinInSync);
