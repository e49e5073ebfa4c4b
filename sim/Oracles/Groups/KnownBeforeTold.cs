using Testbed.Foundation;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a node changes a group or serves its offsets only while it has the group loaded. Otherwise a
/// client would conclude that the group has no committed offsets.
/// </summary>
internal static class KnownBeforeTold
{
    public const string PromiseId = "G7";

    /// <summary>
    /// Returns a violation if the node has not loaded the group that it changes, otherwise null.
    /// </summary>
    public static string? JudgeChange(GroupLedger? ledger) =>
        ledger is { IsLeft: false } ? null : "it is changed by a node that has not loaded it";

    /// <summary>
    /// Returns a violation unless the coordinator had this offset at some time between the request and now.
    /// </summary>
    public static string? JudgeOffset(
        GroupLedger? ledger, string group, TopicPartition partition, long offset, Instant asked) =>
        ledger?.HasKnown(group, partition, offset, asked) == true
            ? null
            : $"a client got committed offset {offset} for {partition}, which the coordinator did not have";
}
