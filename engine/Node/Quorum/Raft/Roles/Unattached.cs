using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// The role of a replica that knows no live leader. It fetches from random voters to discover the leader. If
/// it is a voter, it starts a pre-vote after the election timeout.
/// </summary>
internal sealed class Unattached(Replica replica, Roles roles, Instant electionAt) : Role
{
    private Instant _askAt = replica.Now.PlusMs(replica.Timeouts.RetryBackoffMs);    // time of the next fetch

    public override RaftRole Kind => RaftRole.Unattached;

    public override Instant Deadline => Instant.Min(
        replica.CanCampaign ? electionAt : Instant.Never,
        CanAsk ? _askAt : Instant.Never);

    private bool CanAsk => replica.Log.IsSettled && !replica.IsAlone;

    public override void Act()
    {
        if (replica.CanCampaign && replica.Now >= electionAt)
        {
            roles.BecomeProspective();
        }
        else if (CanAsk && replica.Now >= _askAt)
        {
            // Any voter responds with its epoch and leader. The leader itself serves the fetch at once.
            replica.Do(new Ask(replica.Fetch(replica.AnyOtherVoter())));
            _askAt = replica.Now.PlusMs(replica.Timeouts.FetchWaitMs);
        }
    }
}
