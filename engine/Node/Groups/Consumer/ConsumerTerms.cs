namespace Testbed.Node.Groups;

/// <summary>The effective consumer.* settings of one consumer group.</summary>
/// <param name="SessionTimeoutMs">A member that sends no heartbeat for this long is removed.</param>
/// <param name="HeartbeatIntervalMs">The interval at which members should send heartbeats.</param>
/// <param name="AssignmentIntervalMs">
/// The minimum time between two target assignments, so that one assignment covers members that join at about
/// the same time.
/// </param>
public readonly record struct ConsumerTerms(
    int SessionTimeoutMs, int HeartbeatIntervalMs, int AssignmentIntervalMs);
