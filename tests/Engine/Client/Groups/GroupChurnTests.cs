using Testbed.Client;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Engine.Client.Groups;

/// <summary>Whatever befell a group: soon each partition has one reader, and none was passed over.</summary>
public sealed class GroupChurnTests
{
    private const int Rounds = 60;

    private static readonly GroupOptions Newer =
        GroupWorld.Options with { Protocol = GroupProtocol.Consumer };

    [SeededProperty(MaxTest = Rounds)]
    public void A_group_whose_members_stop_to_share_anew_becomes_whole(byte[] script) =>
        Check(script, GroupWorld.Options);

    [SeededProperty(MaxTest = Rounds)]
    public void A_cooperative_group_becomes_whole(byte[] script) => Check(script, GroupWorld.Cooperative);

    [SeededProperty(MaxTest = Rounds)]
    public void A_group_that_the_broker_shares_out_becomes_whole(byte[] script) => Check(script, Newer);

    [SeededProperty(MaxTest = Rounds)]
    [Trait("Set", "Slow")]
    public void A_group_on_its_way_to_the_other_protocol_becomes_whole(byte[] script) =>
        Check(script, GroupWorld.Cooperative, Newer);

    private static void Check(byte[] script, params GroupOptions[] kinds)
    {
        var churn = new GroupChurn(kinds);
        churn.Play(script);
        churn.AssertWhole();
    }
}
