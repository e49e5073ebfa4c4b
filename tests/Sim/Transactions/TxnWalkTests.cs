using System.Collections.Generic;
using System.Linq;
using Testbed.Models.Transactions;
using Xunit;

namespace Testbed.Tests.Sim.Transactions;

/// <summary>Tests the trace checker with random walks of the specification.</summary>
public sealed class TxnWalkTests
{
    private static readonly TxnBounds Bounds = new(Producers: 2, Partitions: 3, Transactions: 8)
    {
        Failovers = 3,
    };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_legal_walk_breaks_nothing_and_has_the_fates_of_the_specification(bool keepsEpoch)
    {
        var walks = Walks(Bounds with { ZombiesConfirm = !keepsEpoch }, new() { KeepsEpoch = keepsEpoch });
        Assert.All(walks, static walk => Assert.Null(walk.Violation));
        var fates = walks.SelectMany(static walk => walk.Fates()).ToList();
        Assert.All(fates, static fate => Assert.Equal(fate.Expected, fate.Traced));
        Assert.Equal(3, fates.CountBy(static fate => fate.Expected).Count(static same => same.Value >= 20));
        Assert.Equal(keepsEpoch, walks.Exists(static walk => walk.Trace.StrayMarkerCount > 0));
        Assert.Equal(keepsEpoch, walks.Exists(static walk => walk.Trace.SharedEpochCount > 0));
    }

    /// <summary>The last two mistakes leave legal logs. They harm only responses and progress.</summary>
    [Theory]
    [InlineData(nameof(TxnRules.SkipsVerification), "T3 T4")]
    [InlineData(nameof(TxnRules.TrustsAnyOpenTransaction), "T4")]
    [InlineData(nameof(TxnRules.VerifiesNonAtomically), "T3")]
    [InlineData(nameof(TxnRules.AcceptsMarkersOfOpenEpoch), "T6")]
    [InlineData(nameof(TxnRules.KeepsEpoch), "T4 T5")]   // a zombie confirms a batch after its marker
    [InlineData(nameof(TxnRules.SendsMarkersEarly), "T5")]
    [InlineData(nameof(TxnRules.RespondsUncommitted), "")]
    [InlineData(nameof(TxnRules.SkipsMarkersAfterFailover), "")]
    public void The_walks_with_a_mistake_break_these_promises(string name, string promises)
    {
        var broken = Walks(Bounds, TxnMistakeTests.RulesWith(name)).Select(static walk => walk.Violation?.Id);
        Assert.Equal(promises, string.Join(' ', broken.OfType<string>().Distinct().Order()));
    }

    private static List<TxnWalk> Walks(TxnBounds bounds, TxnRules rules) =>
        [.. Enumerable.Range(1, 500).Select(seed => new TxnWalk(bounds, rules, (ulong)seed).Run())];
}
