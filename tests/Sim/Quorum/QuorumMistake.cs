using System.Collections.Generic;
using Testbed.Models.Quorum;

namespace Testbed.Tests.Sim.Quorum;

/// <summary>A mistake in the rules, the smallest world in which it shows, and how.</summary>
/// <param name="Rules">With the one mistake.</param>
/// <param name="Epochs">As many as it takes.</param>
/// <param name="Steps">Of the shortest way to the harm.</param>
/// <param name="Harm">The violation reported at the end of that path.</param>
/// <param name="Promise">The promise that the trace checker reports as broken on that path.</param>
internal sealed record QuorumMistake(QuorumRules Rules, int Epochs, int Steps, string Harm, string Promise)
{
    private static readonly QuorumRules Right = new();

    public static SortedDictionary<string, QuorumMistake> All { get; } = new()
    {
        [nameof(QuorumRules.LeaderCountsUnflushed)] = new(
            Right with { LeaderCountsUnflushed = true }, 2, 11,
            "node 1 leads epoch 2 without the committed entry at 0", "K4"),
        [nameof(QuorumRules.FollowerReportsUnflushed)] = new(
            Right with { FollowerReportsUnflushed = true }, 2, 11,
            "node 1 leads epoch 2 without the committed entry at 0", "K4"),
        [nameof(QuorumRules.CommitsEarlierEpochs)] = new(
            Right with { CommitsEarlierEpochs = true }, 4, 21,
            "node 1 leads epoch 4 without the committed entry at 0", "K4"),
        [nameof(QuorumRules.VoteIsNotDurable)] = new(
            Right with { VoteIsNotDurable = true }, 1, 4,
            "node 0 votes for nodes 0 and 1 in epoch 1", "K2"),
        [nameof(QuorumRules.ForgetsVoteOnStepDown)] = new(
            Right with { ForgetsVoteOnStepDown = true }, 1, 7,
            "node 0 votes for nodes 0 and 1 in epoch 1", "K2"),
        [nameof(QuorumRules.VotesForOlderLogs)] = new(
            Right with { VotesForOlderLogs = true }, 2, 11,
            "node 1 leads epoch 2 without the committed entry at 0", "K2"),
        [nameof(QuorumRules.RepeatsVotesUnchecked)] = new(
            Right with { RepeatsVotesUnchecked = true }, 2, 14,
            "node 1 leads epoch 2 without the committed entry at 0", "K4"),
        [nameof(QuorumRules.CountsStaleVotes)] = new(
            Right with { CountsStaleVotes = true }, 2, 7,
            "nodes 0 and 1 are both leaders of epoch 2", "K1"),
        [nameof(QuorumRules.ResumesLeadership)] = new(
            Right with { ResumesLeadership = true }, 2, 11,
            "nodes 0 and 1 have the same entry at 1 but differ at 0", "K5"),
        [nameof(QuorumRules.CountsDivergingLogs)] = new(
            Right with { CountsDivergingLogs = true }, 3, 16,
            "node 0 leads epoch 3 without the committed entry at 0", "K4"),
        [nameof(QuorumRules.AppendsToDivergingLogs)] = new(
            Right with { AppendsToDivergingLogs = true }, 2, 8,
            "nodes 0 and 1 have the same entry at 1 but differ at 0", "K5"),
        [nameof(QuorumRules.BelievesBeforeTruncating)] = new(
            Right with { BelievesBeforeTruncating = true }, 4, 23,
            "node 0 has committed a different entry at 0", "K4"),
        [nameof(QuorumRules.AsksInNextEpoch)] = new(
            Right with { AsksInNextEpoch = true }, 1, 1,
            "node 0 begins epoch 1 before a majority agrees", "K3"),
    };

    public QuorumBounds Bounds => new(Voters: 3, Epochs, Entries: 2)
    {
        Crashes = Epochs == 4 ? 0 : null,    // without crashes the world is half as large, and they need none
        HasPreVotes = Rules.AsksInNextEpoch,
    };
}
