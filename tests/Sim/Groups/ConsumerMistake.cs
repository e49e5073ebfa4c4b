using System.Collections.Generic;
using Testbed.Models.Groups;

namespace Testbed.Tests.Sim.Groups;

/// <summary>A mistake in the rules of the consumer protocol, and how it shows.</summary>
/// <param name="Rules">With the one mistake.</param>
/// <param name="Steps">Of the shortest way to the harm.</param>
/// <param name="Harm">The violation reported at the end of that path.</param>
internal sealed record ConsumerMistake(ConsumerRules Rules, int Steps, string Harm)
{
    private static readonly ConsumerRules Right = new();

    public static SortedDictionary<string, ConsumerMistake> All { get; } = new()
    {
        [nameof(ConsumerRules.AssignsBeforeRevoked)] = new(
            Right with { AssignsBeforeRevoked = true }, 10,
            "member 2 is a second owner of partition 2"),
        [nameof(ConsumerRules.RevokesUnheard)] = new(
            Right with { RevokesUnheard = true }, 10,
            "member 2 is a second owner of partition 2"),
        [nameof(ConsumerRules.StaysInEpoch)] = new(
            Right with { StaysInEpoch = true }, 13,
            "member 0 commits [0], which it does not have any more"),
        [nameof(ConsumerRules.RespondsUncommitted)] = new(
            Right with { RespondsUncommitted = true }, 11,
            "member 0 goes back from epoch 3"),
        [nameof(ConsumerRules.AcceptsOldEpochs)] = new(
            Right with { AcceptsOldEpochs = true }, 10,
            "member 0 commits [0], which it does not have any more"),
        [nameof(ConsumerRules.AcceptsDropped)] = new(
            Right with { AcceptsDropped = true }, 6,
            "member 0 commits [0], which it does not have any more"),
        [nameof(ConsumerRules.ResetsEpochWhenEmpty)] = new(
            Right with { ResetsEpochWhenEmpty = true }, 4,
            "group epoch 1 is followed by 0"),
    };
}
