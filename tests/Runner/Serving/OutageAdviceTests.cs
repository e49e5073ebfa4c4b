using Testbed.Client;
using Testbed.Foundation;
using Testbed.Runner;
using Testbed.Runner.Monitoring;
using Xunit;

namespace Testbed.Tests.Runner.Serving;

public sealed class OutageAdviceTests
{
    [Fact]
    public void An_offline_replica_is_no_leader_even_if_it_stays_in_the_ISR()
    {
        var led = new PartitionDescription(0, default, new NodeId(1), [1, 2], [1]);

        Assert.Equal(NodeId.None, TopicAdminQueries.WithTrueLeader(led with { Offline = [1] }).Leader);
        Assert.Equal(led.Leader, TopicAdminQueries.WithTrueLeader(led with { Offline = [2] }).Leader);
    }

    [Fact]
    public void Only_records_that_no_broker_serves_may_be_given_up() => Assert.Collection(
        new OwnReplicas(default, ["a-0", "b-0"], null, []) { ServedElsewhere = ["a-0"] }.OfflineProblems(3),
        static it => Assert.DoesNotContain("unclean", it.Fix),
        static it => Assert.Matches("of b-0 are.*unclean", it.Words + it.Fix));

    [Theory]
    [InlineData(CloseReason.Timeout, true)]
    [InlineData(CloseReason.Refused, false)]
    public void A_silent_broker_may_wait_for_its_controllers(CloseReason reason, bool isNamed) =>
        Assert.Equal(
            isNamed, ClientErrors.Unreachable([], ClientErrors.Words(reason)).Message.Contains("majority"));
}
