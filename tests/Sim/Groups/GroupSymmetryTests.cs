using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Checking;
using Testbed.Models.Groups;
using Xunit;

namespace Testbed.Tests.Sim.Groups;

/// <summary>
/// States that differ by the numbers of members and partitions alone are visited once. That loses nothing if
/// they are written alike, and whatever may happen in one may happen in the other.
/// </summary>
public sealed class GroupSymmetryTests
{
    private static readonly ImmutableArray<ImmutableArray<int>> Orders = Permutations.Of(3);
    private static readonly GroupBounds Bounds = new(Generations: 7) { Commits = 7, Uncommitted = 2 };

    [Fact]
    public void Classic_groups_that_differ_by_numbers_have_the_same_future() =>
        Check(new ClassicSpecification(Bounds, new ClassicRules()), Rename);

    [Fact]
    public void Consumer_groups_that_differ_by_numbers_have_the_same_future() =>
        Check(new ConsumerSpecification(Bounds, new ConsumerRules()), Rename);

    private static void Check<TState, TStep>(
        ISpecification<TState, TStep> world,
        Func<TState, ImmutableArray<int>, ImmutableArray<int>, TState> rename)
    {
        var random = new Prng(1);
        for (var walk = 0; walk < 100; walk++)
        {
            var state = world.Start;
            for (var step = 0; step < 50; step++)
            {
                var members = Orders[random.Below(Orders.Length)];
                var renamed = rename(state, members, Orders[random.Below(Orders.Length)]);
                Assert.Equal(Bytes(world, state), Bytes(world, renamed));
                Assert.Equal(Futures(world, state), Futures(world, renamed));
                var steps = Steps(world, state);
                state = steps[random.Below(steps.Count)].After;
            }
        }
    }

    private static ClassicModelState Rename(
        ClassicModelState state, ImmutableArray<int> members, ImmutableArray<int> partitions) => state with
        {
            Log =
            [
                .. state.Log.Select(content => content with
                {
                    Members = Rename(content.Members, members),
                    Owners = Owners(content.Owners, members, partitions),
                    Offsets = Move(content.Offsets, partitions),
                }),
            ],
            Members = Rename(state.Members, members),
            Joined = Rename(state.Joined, members),
            Clients = Move(
                [.. state.Clients.Select(one => one with { Holds = Rename(one.Holds, partitions) })],
                members),
            Sent = Rename(state.Sent, members, partitions),
            Acknowledged = Move(state.Acknowledged, partitions),
        };

    private static ConsumerModelState Rename(
        ConsumerModelState state, ImmutableArray<int> members, ImmutableArray<int> partitions) => new(
        [
            .. state.Log.Select(content => new ConsumerContent(
                content.Epoch,
                Owners(content.Target, members, partitions),
                Move([.. content.Members.Select(one => Rename(one, partitions))], members))),
        ],
        Move([.. state.Clients.Select(one => one with { Holds = Rename(one.Holds, partitions) })], members),
        Rename(state.Sent, members, partitions));

    private static ConsumerModelMember Rename(ConsumerModelMember member, ImmutableArray<int> partitions) =>
        member with
    {
        Assigned = Rename(member.Assigned, partitions),
        Revoking = Rename(member.Revoking, partitions),
    };

    private static SentCommit? Rename(
        SentCommit? sent, ImmutableArray<int> members, ImmutableArray<int> partitions) =>
        sent is not { } one ? null : one with
        {
            Member = one.Member < 0 ? one.Member : members[one.Member],
            Partition = partitions[one.Partition],
        };

    private static NumberSet Rename(NumberSet set, ImmutableArray<int> places) =>
        set.All.Aggregate(default(NumberSet), (renamed, number) => renamed.With(places[number]));

    private static ImmutableArray<int> Owners(
        ImmutableArray<int> owners, ImmutableArray<int> members, ImmutableArray<int> partitions) =>
        Move([.. owners.Select(owner => owner < 0 ? owner : members[owner])], partitions);

    /// <summary>Moves the element at each index i to index places[i].</summary>
    private static ImmutableArray<T> Move<T>(ImmutableArray<T> all, ImmutableArray<int> places) =>
        [.. all.Select((_, place) => all[places.IndexOf(place)])];

    private static List<Transition<TState, TStep>> Steps<TState, TStep>(
        ISpecification<TState, TStep> world, TState state)
    {
        var steps = new List<Transition<TState, TStep>>();
        world.AddSteps(state, steps);
        return steps;
    }

    private static SortedSet<string> Futures<TState, TStep>(
        ISpecification<TState, TStep> world, TState state) =>
        new(Steps(world, state).Select(next => Bytes(world, next.After)), StringComparer.Ordinal);

    private static string Bytes<TState, TStep>(ISpecification<TState, TStep> world, TState state)
    {
        var bytes = new byte[1024];
        return Convert.ToHexString(bytes.AsSpan(0, world.Encode(state, bytes)));
    }
}
