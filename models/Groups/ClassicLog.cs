using Testbed.Foundation;
using Steps = System.Collections.Generic.List<Testbed.Models.Checking.Transition<
    Testbed.Models.Groups.ClassicModelState, Testbed.Models.Groups.ClassicStep>>;

namespace Testbed.Models.Groups;

/// <summary>
/// Models the log that a group coordinator writes and its successor loads. Any suffix of the uncommitted
/// records may be lost when the coordinator moves to another node.
/// </summary>
internal sealed class ClassicLog(GroupBounds bounds, ClassicRules rules)
{
    public bool HasRoom(ClassicModelState state) => state.Log.Length <= bounds.Uncommitted;

    public ClassicModelState Write(ClassicModelState state, ClassicContent next)
    {
        Invariant.Assert(HasRoom(state));
        return Respond(state with { Log = state.Log.Add(next) });
    }

    /// <summary>
    /// Returns the group state that responses may reveal, which is normally the committed state.
    /// </summary>
    public ClassicContent Told(ClassicModelState state) =>
        rules.RespondsUncommitted ? state.Newest : state.Log[0];

    public void AddSteps(ClassicModelState state, Steps steps)
    {
        if (state.Log.Length > 1)
        {
            var committed = state with { Log = state.Log.RemoveAt(0) };
            steps.Add(ClassicStepKind.Commit, Respond(committed));
        }
        if (state.Phase == ClassicPhase.Loading)
        {
            var loaded = state with
            {
                Phase = ClassicPhase.Stable,
                Generation = state.Newest.Generation,
                Members = state.Newest.Members,
            };
            steps.Add(ClassicStepKind.Load, loaded);
            return;
        }
        for (var length = 1; length <= state.Log.Length; length++)
        {
            var moved = state with
            {
                Log = state.Log[..length],
                Phase = ClassicPhase.Loading,
                Generation = 0,
                Members = default,
                Joined = default,
            };
            steps.Add(ClassicStepKind.Move, moved, number: length - 1);
        }
    }

    /// <summary>Completes the requests that were waiting for their records to be committed.</summary>
    private ClassicModelState Respond(ClassicModelState state)
    {
        var told = Told(state);
        var isAssigned = state.Phase == ClassicPhase.Assigning && told.Generation == state.Generation;
        return state with
        {
            Phase = isAssigned ? ClassicPhase.Stable : state.Phase,
            Acknowledged = told.Offsets,
        };
    }
}
