using System.Collections.Generic;

namespace Testbed.Models.Histories;

/// <summary>
/// The result of <see cref="HistoryJudge"/>. The same history always gives the same result.
/// </summary>
/// <param name="Broken">The violations, with the most informative rules first.</param>
/// <param name="Allowed">Isolation anomalies that occurred, but that Kafka's transactions allow.</param>
/// <param name="LagMsMax">The longest time from a record's acknowledgement to its first poll.</param>
public sealed record HistoryVerdict(
    IReadOnlyList<BrokenPromise> Broken, IReadOnlyList<BrokenPromise> Allowed, long LagMsMax);
