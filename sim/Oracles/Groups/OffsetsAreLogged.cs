using System.Linq;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a coordinator's committed offsets match the latest records in its log, after each write and
/// each load. The replication oracles check that the log itself keeps committed records.
/// </summary>
internal sealed class OffsetsAreLogged : IGroupPromise
{
    public const string PromiseId = "G5";

    public string Id => PromiseId;

    public string? Judge(in GroupChange change) => Judge(change.After, change.Live);

    public static string? Judge(LoggedGroup group, LiveGroup inMemory)
    {
        var logged = group.Records.Values.Where(static one => one.Key is OffsetCommitKey).ToList();
        var live = inMemory.Offsets;
        if (live.Count != logged.Count)
        {
            return $"its coordinator knows {live.Count} offsets, and its log {logged.Count}";
        }
        for (var i = 0; i < live.Count; i++)
        {
            if (live[i].Name != logged[i].Name || live[i].Bytes != logged[i].Bytes)
            {
                return $"its offset is {Words(live[i])} in memory, but {Words(logged[i])} in the log";
            }
        }
        return null;
    }

    private static string Words(LoggedRecord record)
    {
        var (key, value) = ((OffsetCommitKey)record.Key, (OffsetCommitValue)record.Value!);
        return $"at {value.Offset} in {key.Topic}-{key.Partition}";
    }
}
