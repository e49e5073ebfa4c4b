using Steps = System.Collections.Generic.List<Testbed.Models.Checking.Transition<
    Testbed.Models.Groups.ClassicModelState, Testbed.Models.Groups.ClassicStep>>;

namespace Testbed.Models.Groups;

/// <summary>
/// Generates the rebalance steps of the classic group model. Each step method checks its preconditions, then
/// adds the resulting states.
/// </summary>
internal sealed class ClassicGenerations(GroupBounds bounds, ClassicRules rules, ClassicLog log)
{
    private readonly BalancedAssignments _sharing = new(bounds.Members, bounds.Partitions);

    public void AddSteps(ClassicModelState state, Steps steps)
    {
        if (state.Phase == ClassicPhase.Loading)
        {
            return;
        }
        Begin(state, steps);
        Assign(state, steps);
        for (var member = 0; member < bounds.Members; member++)
        {
            Join(state, member, steps);
            Drop(state, member, steps);
            Sync(state, member, steps);
        }
    }

    /// <summary>
    /// JoinGroup. The joining member needs an assignment, so all other members must rejoin.
    /// </summary>
    private void Join(ClassicModelState state, int member, Steps steps)
    {
        if (state.Joined.Has(member))
        {
            return;
        }
        if (!state.Members.Has(member) && state.Sent?.Member == member)
        {
            // The consumer gets a new member id, so its in-flight commit no longer comes from a member.
            state = state with { Sent = state.Sent.Value with { Member = BalancedAssignments.NoMember } };
        }
        var former = bounds.FormerOf(member);
        if (state.Members.Has(former))
        {
            Replace(state, former, member, steps);
            return;
        }
        var joining = state.With(member, default) with { Members = state.Members.With(member) };
        steps.Add(ClassicStepKind.Join, Rejoin(joining, state.Joined.With(member)), member);
    }

    /// <summary>
    /// A static member replaces the process with the same group.instance.id. In a stable group it inherits
    /// the assignment without a rebalance.
    /// </summary>
    private void Replace(ClassicModelState state, int former, int member, Steps steps)
    {
        var replaced = state with { Members = state.Members.Without(former).With(member) };
        if (state.Phase != ClassicPhase.Stable)
        {
            var joined = state.Joined.Without(former).With(member);
            steps.Add(ClassicStepKind.Join, Rejoin(replaced.With(member, default), joined), member);
        }
        else if (log.HasRoom(state))
        {
            var content = state.Newest with
            {
                Members = replaced.Members,
                Owners = BalancedAssignments.Rename(state.Newest.Owners, former, member),
            };
            var client = new ClassicModelClient(state.Generation, default);
            steps.Add(ClassicStepKind.Join, log.Write(replaced.With(member, client), content), member);
        }
    }

    /// <summary>
    /// Removes a member, whose process may keep running unaware. LeaveGroup needs no step of its own, because
    /// a member that has left behaves like a removed member that stays idle.
    /// </summary>
    private static void Drop(ClassicModelState state, int member, Steps steps)
    {
        if (state.Members.Has(member))
        {
            var left = state with { Members = state.Members.Without(member) };
            steps.Add(ClassicStepKind.Drop, Rejoin(left, state.Joined.Without(member)), member);
        }
    }

    private static ClassicModelState Rejoin(ClassicModelState state, NumberSet joined) =>
        state with { Phase = ClassicPhase.Joining, Joined = joined };

    /// <summary>
    /// Starts the next generation without the members that have not rejoined. Absent static members may be
    /// kept, so that they have time to return.
    /// </summary>
    private void Begin(ClassicModelState state, Steps steps)
    {
        if (state.Phase != ClassicPhase.Joining || state.Generation == bounds.Generations)
        {
            return;
        }
        Begin(state, state.Joined, steps);
        var away = state.Members.Common(bounds.Instances).Except(state.Joined);
        if (state.Joined.Count > 0 && away.Count > 0)
        {
            Begin(state, state.Joined.Union(away), steps);
        }
    }

    private void Begin(ClassicModelState state, NumberSet members, Steps steps)
    {
        var begun = state with
        {
            Phase = ClassicPhase.Assigning,
            Generation = members.Count == 0 && rules.ResetsGenerationWhenEmpty ? 0 : state.Generation + 1,
            Members = members,
            Joined = default,
        };
        foreach (var member in state.Joined.All)
        {
            begun = begun.With(member, new ClassicModelClient(begun.Generation, default));
        }
        steps.Add(ClassicStepKind.Begin, begun);
    }

    /// <summary>
    /// Writes an assignment to the log. An empty generation takes this step too, without a leader.
    /// </summary>
    private void Assign(ClassicModelState state, Steps steps)
    {
        var isAssigned = state.Newest.Generation == state.Generation;
        if (state.Phase != ClassicPhase.Assigning || isAssigned || !log.HasRoom(state))
        {
            return;
        }
        foreach (var owners in _sharing.Among(state.Members))
        {
            var content = state.Newest with
            {
                Generation = state.Generation,
                Members = state.Members,
                Owners = owners,
            };
            steps.Add(ClassicStepKind.Assign, log.Write(state, content));
        }
    }

    /// <summary>
    /// The SyncGroup response. A member receives its assignment only after it is committed.
    /// </summary>
    private void Sync(ClassicModelState state, int member, Steps steps)
    {
        var told = rules.RespondsLoaded ? state.Newest : log.Told(state);
        var client = state.Clients[member];
        if (state.Phase == ClassicPhase.Stable
            && state.Members.Has(member)
            && client.Generation == state.Generation
            && told.Generation == state.Generation
            && told.Members.Has(member))
        {
            var synced = client with { Holds = BalancedAssignments.Of(told.Owners, member) };
            steps.Add(ClassicStepKind.Sync, state.With(member, synced), member);
        }
    }
}
