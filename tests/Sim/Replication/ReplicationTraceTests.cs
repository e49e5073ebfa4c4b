using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Models.Replication;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Sim.Replication;

public sealed class ReplicationTraceTests(ITestOutputHelper output)
{
    /// <summary>Elections, followers that catch up, an ISR that shrinks and grows, crashes.</summary>
    [Theory]
    [InlineData(3, 3, 1, 2000, 100)]
    [LongData(1000, 1000, 1, 200, 1000)]
    [LongData(1000, 1000, 2, 200, 1000)]
    [Trait("Set", "Slow")]
    public void What_the_specification_does_is_accepted(
        int epochs, int records, int minInSync, int walks, int steps)
    {
        var bounds = new ReplicationBounds(epochs, records, minInSync);
        var (committed, altered) = (0L, 0);
        for (ulong seed = 1; seed <= (ulong)walks; seed++)
        {
            var walk = new ReplicationWalk(bounds, new ReplicationRules());
            var wrong = walk.Wander(new Prng(seed), steps);
            Assert.True(wrong is null, $"seed {seed}: {wrong}");
            Assert.Equal(walk.State.Committed.End, walk.Trace.Committed);
            committed += walk.State.Committed.End.Value;
            altered += walk.Taken.GetValueOrDefault(ReplicationStepKind.Alter);
        }
        output.WriteLine($"{committed} records committed, ISR altered {altered} times");
        Assert.InRange(committed, walks / 2, long.MaxValue);
        Assert.InRange(altered, walks / 2, int.MaxValue);
    }
}
