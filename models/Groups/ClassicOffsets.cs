using Steps = System.Collections.Generic.List<Testbed.Models.Checking.Transition<
    Testbed.Models.Groups.ClassicModelState, Testbed.Models.Groups.ClassicStep>>;

namespace Testbed.Models.Groups;

/// <summary>
/// Generates the steps of the classic group model that commit, fetch and expire offsets. Each step method
/// checks its preconditions, then adds the resulting states.
/// </summary>
internal sealed class ClassicOffsets(GroupBounds bounds, ClassicRules rules, ClassicLog log)
{
    public void AddSteps(ClassicModelState state, Steps steps)
    {
        for (var partition = 0; partition < bounds.Partitions; partition++)
        {
            Send(state, partition, steps);
            Fetch(state, partition, steps);
            Expire(state, partition, steps);
        }
        Arrive(state, steps);
    }

    private void Send(ClassicModelState state, int partition, Steps steps)
    {
        for (var member = 0; member < bounds.Members && state.Sent is null; member++)
        {
            var client = state.Clients[member];
            if (client.Holds.Has(partition) && state.Commits < bounds.Commits)
            {
                var sent = new SentCommit(member, client.Generation, partition);
                var after = state with { Sent = sent, Commits = state.Commits + 1 };
                steps.Add(ClassicStepKind.Send, after, member, partition);
            }
        }
    }

    /// <summary>
    /// An offset commit reaches the coordinator. While the coordinator is loading, the commit stays in
    /// flight, because a real client would retry it.
    /// </summary>
    private void Arrive(ClassicModelState state, Steps steps)
    {
        if (state.Sent is not { } sent || state.Phase == ClassicPhase.Loading)
        {
            return;
        }
        var arrived = state with { Sent = null };
        if (!IsCurrent(state, sent))
        {
            steps.Add(ClassicStepKind.Refuse, arrived, sent.Member, sent.Partition);
        }
        else if (log.HasRoom(state))
        {
            var offsets = state.Newest.Offsets.SetItem(sent.Partition, state.Commits);
            var written = log.Write(arrived, state.Newest with { Offsets = offsets });
            steps.Add(ClassicStepKind.Accept, written, sent.Member, sent.Partition);
        }
    }

    private bool IsCurrent(ClassicModelState state, SentCommit sent)
    {
        var isMember = state.Members.Has(sent.Member)
            || (rules.AcceptsReplaced && state.Members.Has(bounds.FormerOf(sent.Member)));
        return isMember
            && state.Phase != ClassicPhase.Assigning
            && (sent.Epoch == state.Generation || rules.AcceptsOldGenerations);
    }

    private void Fetch(ClassicModelState state, int partition, Steps steps)
    {
        if (state.Phase != ClassicPhase.Loading)
        {
            var number = log.Told(state).Offsets[partition];
            steps.Add(ClassicStepKind.Fetch, state, partition: partition, number: number);
        }
        else if (rules.RespondsWhileLoading)
        {
            steps.Add(ClassicStepKind.Fetch, state, partition: partition, number: 0);
        }
    }

    /// <summary>An offset can expire only while the group is empty.</summary>
    private void Expire(ClassicModelState state, int partition, Steps steps)
    {
        var isUsed = state.Members.Count > 0 && !rules.ExpiresWhileRead;
        if (state.Phase == ClassicPhase.Stable
            && !isUsed
            && state.Newest.Offsets[partition] > 0
            && log.HasRoom(state))
        {
            var content = state.Newest with { Offsets = state.Newest.Offsets.SetItem(partition, 0) };
            steps.Add(ClassicStepKind.Expire, log.Write(state, content), partition: partition);
        }
    }
}
