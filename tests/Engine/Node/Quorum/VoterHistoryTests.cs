using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Quorum;
using Xunit;

namespace Testbed.Tests.Engine.Node.Quorum;

public sealed class VoterHistoryTests
{
    private static readonly VoterSet First = VoterSet.Of([new Voter(Key(1)), new Voter(Key(2))]);

    [Fact]
    public void Voters_count_as_soon_as_they_are_in_the_log_and_go_when_they_are_cut_off()
    {
        var history = new VoterHistory(First);
        history.Add(new Offset(7), First.With(new Voter(Key(3))));
        Assert.Equal(3, history.Latest.Count);

        history.TruncateFrom(new Offset(8));
        Assert.Equal(3, history.Latest.Count);
        history.TruncateFrom(new Offset(7));
        Assert.Equal(2, history.Latest.Count);
    }

    [Fact]
    public void A_removed_voter_is_needed_until_its_removal_is_committed()
    {
        var history = new VoterHistory(First);
        history.Add(new Offset(7), First.Without(new NodeId(2)));
        Assert.True(history.MayHave(Key(2)));

        history.ForgetBelow(new Offset(7));
        Assert.True(history.MayHave(Key(2)));
        history.ForgetBelow(new Offset(8));
        Assert.False(history.MayHave(Key(2)));
    }

    [Fact]
    public void A_snapshot_of_a_static_quorum_undoes_an_uncommitted_upgrade()
    {
        var configured =
            VoterSet.Of(First.Voters.Select(static it => new Voter(new(it.Key.Node, Uuid.Zero))));
        var history = new VoterHistory(configured);
        history.Add(new Offset(7), First);
        var log = new LogOutline([new(new LeaderEpoch(1), Offset.Zero)], default, new Offset(9), default);
        var settings = new ReplicaSettings("cluster", Key(1), new RaftTimeouts());
        var replica = new Replica(settings, ElectionState.Initial, log, history, new Prng(1));
        log.BeginReplacement();

        replica.OnSnapshotInstalled(new SnapshotId(new Offset(20), new LeaderEpoch(2)), snapshotVoters: null);

        Assert.Same(configured, replica.Voters.Latest);
    }

    private static ReplicaKey Key(int id) => new(new NodeId(id), new Uuid(1, (ulong)id));
}
