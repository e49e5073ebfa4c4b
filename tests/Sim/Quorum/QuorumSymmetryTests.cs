using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Checking;
using Testbed.Models.Quorum;
using Xunit;

namespace Testbed.Tests.Sim.Quorum;

/// <summary>
/// States that differ by the numbers of nodes alone are visited once. That loses nothing if they are written
/// alike, and whatever may happen in one may happen in the other.
/// </summary>
public sealed class QuorumSymmetryTests
{
    private readonly QuorumSpecification _specification =
        new(new QuorumBounds(Voters: 4, Epochs: 20, Entries: 20) { HasPreVotes = true }, new QuorumRules());

    [Fact]
    public void States_that_differ_by_the_numbers_of_nodes_have_the_same_future()
    {
        var orders = Permutations.Of(4);
        var random = new Prng(1);
        for (var walk = 0; walk < 20; walk++)
        {
            var state = _specification.Start;
            for (var step = 0; step < 100; step++)
            {
                var renamed = Rename(state, orders[random.Below(orders.Length)]);
                Assert.Equal(Bytes(state), Bytes(renamed));
                Assert.Equal(Futures(state), Futures(renamed));
                var steps = Steps(state);
                state = steps[random.Below(steps.Count)].After;
            }
        }
    }

    [Fact]
    public void States_that_differ_by_more_are_written_differently()
    {
        var start = _specification.Start;
        var asked = Steps(start).Where(static next => next.Step.Kind == QuorumStepKind.Ask).ToList();
        Assert.Equal(4, asked.Count);
        Assert.Single(asked.Select(next => Bytes(next.After)).Distinct());
        Assert.NotEqual(Bytes(start), Bytes(asked[0].After));
    }

    private static QuorumState Rename(QuorumState state, ImmutableArray<int> places)
    {
        var nodes = state.Nodes.ToArray();
        for (var i = 0; i < nodes.Length; i++)
        {
            var node = state.Nodes[i];
            nodes[places[i]] = node with
            {
                Vote = Rename(node.Vote, places),
                VoteGiven = Rename(node.VoteGiven, places),
                Votes = Enumerable.Range(0, nodes.Length).Select(static voter => new NodeId(voter))
                    .Where(node.Votes.Has)
                    .Aggregate(default(VoterBitSet), (votes, voter) => votes.With(Rename(voter, places))),
                Reported = [.. node.Reported.Select((_, place) => node.Reported[places.IndexOf(place)])],
            };
        }
        return state with { Nodes = [.. nodes] };
    }

    private static NodeId Rename(NodeId node, ImmutableArray<int> places) =>
        node == NodeId.None ? node : new NodeId(places[node.Value]);

    private List<Transition<QuorumState, QuorumStep>> Steps(QuorumState state)
    {
        var steps = new List<Transition<QuorumState, QuorumStep>>();
        _specification.AddSteps(state, steps);
        return steps;
    }

    private SortedSet<string> Futures(QuorumState state) =>
        new(Steps(state).Select(next => $"{next.Step.Kind} {Bytes(next.After)}"), StringComparer.Ordinal);

    private string Bytes(QuorumState state)
    {
        var bytes = new byte[1024];
        return Convert.ToHexString(bytes.AsSpan(0, _specification.Encode(state, bytes)));
    }
}
