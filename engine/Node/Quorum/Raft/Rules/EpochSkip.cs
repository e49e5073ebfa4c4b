using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>Keeps a restored cluster from repeating the epochs that its original has used since.</summary>
/// <remarks>
/// Raft takes two records with the same offset and epoch for the same record. A cluster that starts on Friday
/// from Monday's backup would count on from Monday's epoch, as its original has done. A node that was left
/// out of the restore could then continue the restored log with the original's records.
/// <code>
///   offset          100   120         500
///   left out    6 6 | 7 7 7 7 8 8 9 9 |
///   restored    6 6 | 7 7 |                 these records of epoch 7 are other ones
/// </code>
/// No node can know that it was restored. But each knows the age of its last record, so the first election
/// after a start of the whole quorum skips one epoch for each second of that age. Raft allows any higher
/// epoch. The restored log is then the newer one, and the node that was left out finds that its leader lacks
/// committed records.
/// </remarks>
internal static class EpochSkip
{
    /// <summary>These two keep a wrong clock from using up the epochs.</summary>
    private const int SkipMax = 10_000_000;

    private const int EpochMax = int.MaxValue / 2;

    public static LeaderEpoch FirstElection(LeaderEpoch last, long ageMs) =>
        new((int)long.Min(EpochMax, last.Value + long.Clamp(ageMs / 1_000, 0, SkipMax)));
}
