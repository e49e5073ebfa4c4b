using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Checking;
using Testbed.Models.Replication;
using Testbed.Node.Controller;
using Testbed.Tests.Shared;
using Testbed.Wire.Messages;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Sim.Replication;

/// <summary>The controller's own <see cref="LongestLog"/> in each state of a small world.</summary>
public sealed class LogElectionTests(ITestOutputHelper output)
{
    private const string Unreported = "the committed record 0 is lost without a report";

    [Theory]
    [InlineData(7, 1, 1, 10_000)]
    [InlineData(4, 2, 2, 40_000)]
    [Trait("Set", "Slow")]
    public void No_committed_record_is_lost_needlessly_or_silently(
        int epochs, int records, int minInSync, int statesMin)
    {
        var report = Check(new(epochs, records, minInSync), OfController);

        Assert.Null(report.Violation);
        Assert.True(report.IsComplete);
        Assert.InRange(report.States, statesMin, int.MaxValue);
    }

    [LongTheory]
    [InlineData(7, 2, 1, 100_000)]
    [InlineData(7, 2, 2, 100_000)]
    [InlineData(5, 3, 2, 100_000)]
    public void No_committed_record_is_lost_in_larger_worlds(
        int epochs, int records, int minInSync, int statesMin) =>
        No_committed_record_is_lost_needlessly_or_silently(epochs, records, minInSync, statesMin);

    [Fact]
    public void An_outdated_replica_can_have_the_highest_epoch() => Assert.Equal(
        Unreported,
        Check(new(Epochs: 5, Records: 1, MinInSync: 1), static (state, responders) =>
            OfController(state, responders) is var right && right.Leader == NodeId.None
                ? right
                : right with { Leader = responders.MaxBy(id => (state[id].Log.Epoch, state[id].Log.End)) })
            .Violation);

    [Fact]
    public void The_first_replica_to_respond_can_lack_what_another_has_kept() => Assert.Equal(
        "the committed record 0 is lost, although a replica that could lead has kept it",
        Check(new(Epochs: 3, Records: 1, MinInSync: 2), static (state, responders) =>
            state.Partition is { Eligible.Count: 0 } it && it.Doubted == it.Lossy
                ? new(responders[0], Offset.Zero)
                : OfController(state, responders))
            .Violation);

    private static LogChoice OfController(ReplicationState state, IReadOnlyList<NodeId> responders)
    {
        var (known, able) = (state.Partition, responders.Select(static it => it.Value).ToList());
        var partition = new PartitionImage(0, NodeId.None, known.LeaderEpoch, 0, [0, 1, 2], [], [])
        {
            Elr = Ids(known.Eligible),
            Doubted = Ids(known.Doubted),
            Lossy = Ids(known.Lossy),
        };
        var rules = new PartitionRules(able, MinInSyncReplicas: 1, HasElr: true, ElectionKind.Clean)
        {
            Describing = able,
            Logs =
            [
                .. responders.Select(
                    id => new ReportedLog(id.Value, Describe(state[id]), default) { HasWaited = true }),
            ],
        };
        var choice = LongestLog.Choose(partition, rules);
        return new(choice.Leader, choice.Loss?.Start);
    }

    private static int[] Ids(ReplicaSet set) =>
        [.. Enumerable.Range(0, ReplicationBounds.Replicas).Where(id => set.Has(new(id)))];

    private static BrokerHeartbeatRequestLogEnd Describe(ReplicationNode node)
    {
        var epochs = new List<BrokerHeartbeatRequestEpoch>();
        for (var log = node.Log; log.End > Offset.Zero; log = log.Before)
        {
            epochs.Insert(0, new() { LeaderEpoch = log.Epoch.Value, StartOffset = log.Before.End.Value });
        }
        return new()
        {
            StartOffset = 0,
            HighWatermark = node.HighWatermark.Value,
            EndOffset = node.Log.End.Value,
            Epochs = epochs,
        };
    }

    private CheckReport Check(ReplicationBounds bounds, LogElectionRule rule)
    {
        var specification = new LogElectionSpecification(bounds, rule);
        var report = new StateChecker<ReplicationState, LogElectionStep>(specification).Run();
        output.WriteLine($"{report}");
        return report;
    }
}
