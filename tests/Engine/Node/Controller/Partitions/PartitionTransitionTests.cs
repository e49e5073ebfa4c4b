using Testbed.Foundation;
using Testbed.Node.Controller;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>An operator turns ELR on or off while a partition has no leader.</summary>
public sealed class PartitionTransitionTests
{
    private static readonly PartitionRules WithElr =
        new(Able: [], MinInSyncReplicas: 2, HasElr: true, ElectionKind.Clean);

    private readonly PartitionImage _offline;

    public PartitionTransitionTests()
    {
        var bench = new ControllerBench(brokers: 2);
        bench.Create("t", [1, 2]);
        _offline = bench.Partition() with { Leader = NodeId.None, Isr = [] };
    }

    /// <summary>Broker 1 led last and has lost records. Broker 2 has all of them, and is down.</summary>
    [Fact]
    public void Without_elr_the_last_leader_does_not_pass_a_complete_replica()
    {
        var before = _offline with { Elr = [2], LastKnownElr = [1] };

        var after = PartitionTransition.Next(before, before, WithElr with { HasElr = false, Able = [1] });

        Assert.Equal("-1 isr 2", PartitionText.Of(after));
    }

    [Fact]
    public void With_elr_the_last_member_of_the_isr_stays_a_candidate_after_an_unclean_restart()
    {
        var before = _offline with { Isr = [2] };

        var restarted = PartitionTransition.Next(before, _offline, WithElr with { Unreliable = [2] });
        var after = PartitionTransition.Next(restarted, restarted, WithElr with { Able = [2] });

        Assert.Equal("2 isr 2 recovering", PartitionText.Of(after));
    }
}
