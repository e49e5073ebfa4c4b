using System.Collections.Generic;
using Testbed.Models.Groups;

namespace Testbed.Tests.Sim.Groups;

/// <summary>A mistake in the rules of the classic protocol, and how it shows.</summary>
/// <param name="Rules">With the one mistake.</param>
/// <param name="Steps">Of the shortest way to the harm.</param>
/// <param name="Harm">The violation reported at the end of that path.</param>
internal sealed record ClassicMistake(ClassicRules Rules, int Steps, string Harm)
{
    private static readonly ClassicRules Right = new();

    public static SortedDictionary<string, ClassicMistake> All { get; } = new()
    {
        [nameof(ClassicRules.RespondsUncommitted)] = new(
            Right with { RespondsUncommitted = true }, 10,
            "partition 0 has lost the acknowledged commit 1"),
        [nameof(ClassicRules.RespondsLoaded)] = new(
            Right with { RespondsLoaded = true }, 13,
            "members 0 and 1 both have partition 0 in generation 1"),
        [nameof(ClassicRules.RespondsWhileLoading)] = new(
            Right with { RespondsWhileLoading = true }, 10,
            "partition 0 has lost the acknowledged commit 1"),
        [nameof(ClassicRules.AcceptsOldGenerations)] = new(
            Right with { AcceptsOldGenerations = true }, 12,
            "member 0 commits partition 0, which it does not have any more"),
        [nameof(ClassicRules.AcceptsReplaced)] = new(
            Right with { AcceptsReplaced = true }, 9,
            "member 1 commits partition 0, which it does not have any more") { SharesInstance = true },
        [nameof(ClassicRules.ResetsGenerationWhenEmpty)] = new(
            Right with { ResetsGenerationWhenEmpty = true }, 8,
            "generation 1 is followed by 0"),
        [nameof(ClassicRules.ExpiresWhileRead)] = new(
            Right with { ExpiresWhileRead = true }, 9,
            "the offset expires while partition 0 is still read"),
    };

    /// <summary>It takes two processes of one instance.</summary>
    public bool SharesInstance { get; init; }

    public GroupBounds Bounds => new(Generations: 3) { SharesInstance = SharesInstance };
}
