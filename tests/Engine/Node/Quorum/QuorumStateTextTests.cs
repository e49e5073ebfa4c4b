using Testbed.Foundation;
using Testbed.Node.Quorum;
using Xunit;

namespace Testbed.Tests.Engine.Node.Quorum;

public sealed class QuorumStateTextTests
{
    /// <summary>As Kafka has written them.</summary>
    [Theory]
    [InlineData(
        """
        {"leaderId":1,"leaderEpoch":2,"votedId":-1,"votedDirectoryId":"AAAAAAAAAAAAAAAAAAAAAA",
         "data_version":1}
        """)]
    [InlineData(
        """
        {"clusterId":"","leaderId":1,"leaderEpoch":2,"votedId":-1,"appliedOffset":0,
         "currentVoters":[{"voterId":1},{"voterId":2}],"data_version":0}
        """)]
    public void A_state_of_Kafka_is_read(string text) => Assert.Equal(
        new ElectionState(new LeaderEpoch(2), new NodeId(1), ReplicaKey.None),
        QuorumStateText.TryParse(text));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_state_comes_back_as_it_was_written(bool isNewcomer)
    {
        var candidate = new ReplicaKey(new NodeId(3), new Uuid(5, 6));
        var state = ElectionState.Initial.InEpoch(new LeaderEpoch(7)).VotingFor(candidate) with
        {
            IsNewcomer = isNewcomer,
        };
        Assert.Equal(state, QuorumStateText.TryParse(QuorumStateText.Format(state)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("""{"leaderId":1,"leaderEpoch":2,"votedId":-1""")]
    [InlineData("""{"leaderId":1,"leaderEpoch":2,"votedId":-1,"data_version":1}""")]
    [InlineData("""{"leaderId":1,"leaderEpoch":2,"votedId":-1,"data_version":2}""")]
    [InlineData("""{"leaderId":1,"leaderEpoch":-2,"votedId":-1,"data_version":0}""")]
    public void What_is_no_state_is_not_taken_for_one(string text) =>
        Assert.Null(QuorumStateText.TryParse(text));
}
