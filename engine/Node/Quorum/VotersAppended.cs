using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>The quorum leader appended a new voter set, which applies immediately.</summary>
/// <param name="Epoch">The leader's epoch.</param>
/// <param name="At">The base offset of the batch.</param>
/// <param name="Voters">The complete new voter set.</param>
public readonly record struct VotersAppended(LeaderEpoch Epoch, Offset At, VoterSet Voters) : ITraceEvent
{
    public string Name => "voters-appended";

    public void Describe(ITraceFields fields)
    {
        fields.Add("epoch", Epoch.Value);
        fields.Add("at", At.Value);
        fields.Add("voters", Voters.ToString());
    }
}
