using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Checking;
using Testbed.Models.Quorum;
using Steps = System.Collections.Generic.List<Testbed.Models.Checking.Transition<
    Testbed.Tests.Sim.Quorum.QuorumMessageState, Testbed.Models.Quorum.QuorumStep>>;

namespace Testbed.Tests.Sim.Quorum;

/// <summary>
/// Adds messages to the quorum specification, which has none. Local steps are unchanged. Other steps use
/// requests and responses that may be late, lost or from an earlier incarnation. The promises must still
/// hold.
/// </summary>
internal sealed class QuorumWithMessages(QuorumBounds bounds, QuorumRules rules, int messagesMax)
    : ISpecification<QuorumMessageState, QuorumStep>
{
    private readonly QuorumSpecification _specification = new(bounds, rules);
    private readonly List<Transition<QuorumState, QuorumStep>> _steps = [];

    public QuorumMessageState Start => new(_specification.Start, []);

    public string? Judge(QuorumMessageState state) => QuorumPromises.Judge(state.Quorum);

    public string? Judge(QuorumMessageState before, QuorumStep step, QuorumMessageState after) =>
        QuorumPromises.Judge(before.Quorum, step, after.Quorum);

    public int Encode(QuorumMessageState state, Span<byte> bytes) => state.Encode(bytes);

    public void AddSteps(QuorumMessageState state, Steps steps)
    {
        _steps.Clear();
        _specification.AddSteps(state.Quorum, _steps);
        foreach (var (step, after) in _steps.Where(static next => next.Step.Peer == NodeId.None))
        {
            var changed = state with { Quorum = after };
            steps.Add(new(step, step.Kind == QuorumStepKind.Crash ? changed.Disconnect(step.Node) : changed));
        }
        for (var from = 0; from < bounds.Voters && state.Messages.Count < messagesMax; from++)
        {
            for (var to = 0; to < bounds.Voters; to++)
            {
                Ask(state, new NodeId(from), new NodeId(to), steps);
            }
        }
        foreach (var message in state.Messages)
        {
            var rest = state with { Messages = state.Messages.Remove(message) };
            Add(steps, QuorumStepKind.Report, message, rest, state.Quorum[message.To]);    // it is lost
            Receive(rest, message, steps);
        }
    }

    private static void Ask(QuorumMessageState state, NodeId id, NodeId peer, Steps steps)
    {
        var (node, other) = (state.Quorum[id], state.Quorum[peer]);
        if (id == peer || state.Messages.Exists(message => message.From == id && message.To == peer))
        {
            return;
        }
        if (node.Role == QuorumRole.Candidate && !node.Votes.Has(peer))
        {
            Send(state, QuorumMessageKind.VoteRequest, id, node, peer, steps);
        }
        var isFollowing = node.Role != QuorumRole.Leader || node.Epoch < other.Epoch;
        if (other.Role == QuorumRole.Leader && other.Epoch >= node.Epoch && isFollowing
            && node.Flushed == node.Log.End)
        {
            // A follower that fetches again no longer waits for the previous response.
            var follower = node.InEpoch(other.Epoch).StepDown(new QuorumRules());
            Send(state.Disconnect(id), QuorumMessageKind.Fetch, id, follower, peer, steps);
        }
    }

    private static void Send(
        QuorumMessageState state,
        QuorumMessageKind kind,
        NodeId id,
        QuorumNode node,
        NodeId peer,
        Steps steps)
    {
        var message = new QuorumMessage(kind, id, peer, node.Epoch, node.Log, node.HighWatermark);
        var step = new QuorumStep(QuorumStepKind.Copy, id, peer, node.Epoch, node.Log.End);
        steps.Add(new(step, new(state.Quorum.With(id, node), state.Messages.Add(message))));
    }

    private static void Receive(QuorumMessageState state, QuorumMessage message, Steps steps)
    {
        var node = state.Quorum[message.To];
        switch (message.Kind)
        {
            case QuorumMessageKind.VoteRequest when message.Epoch >= node.Epoch:
                Vote(state, message, node.InEpoch(message.Epoch), steps);
                break;
            case QuorumMessageKind.QuorumVoteResponse when IsIn(node, QuorumRole.Candidate, message):
                var votes = node.Votes.With(message.From);
                Add(steps, QuorumStepKind.Report, message, state, node with { Votes = votes });
                break;
            case QuorumMessageKind.Fetch when IsIn(node, QuorumRole.Leader, message):
                Answer(state, message, node, steps);
                break;
            case QuorumMessageKind.Entries when IsIn(node, QuorumRole.Follower, message):
                var end = Offset.Min(message.HighWatermark, message.Log.End);
                Add(steps, QuorumStepKind.Copy, message, state, node with
                {
                    Log = message.Log,
                    HighWatermark = Offset.Max(node.HighWatermark, end),
                });
                break;
            case QuorumMessageKind.Diverging when IsIn(node, QuorumRole.Follower, message):
                var log = node.Log.UpTo(message.Log.Epoch).Truncate(message.Log.End);
                Add(steps, QuorumStepKind.Copy, message, state, node with
                {
                    Log = log,
                    Flushed = Offset.Min(node.Flushed, log.End),
                });
                break;
        }
    }

    private static bool IsIn(QuorumNode node, QuorumRole role, QuorumMessage message) =>
        node.Role == role && node.Epoch == message.Epoch;

    /// <summary>A voter learns the candidate's epoch even if it rejects the vote.</summary>
    private static void Vote(QuorumMessageState state, QuorumMessage message, QuorumNode node, Steps steps)
    {
        var candidate = message.From;
        if ((node.Vote == NodeId.None || node.Vote == candidate) && message.Log.IsAsNewAs(node.Log))
        {
            node = node with { Vote = candidate, VoteGiven = candidate };
            var answered = Reply(state, message, QuorumMessageKind.QuorumVoteResponse, node, node.Log);
            Add(steps, QuorumStepKind.Vote, message, answered, node);
        }
        else
        {
            Add(steps, QuorumStepKind.Copy, message, state, node);
        }
    }

    private static void Answer(QuorumMessageState state, QuorumMessage fetch, QuorumNode leader, Steps steps)
    {
        if (!leader.Log.HasEndOf(fetch.Log))
        {
            var known = leader.Log.UpTo(fetch.Log.Epoch);
            var diverging = Reply(state, fetch, QuorumMessageKind.Diverging, leader, known);
            Add(steps, QuorumStepKind.Report, fetch, diverging, leader);
            return;
        }
        var follower = fetch.From.Value;
        var reported = Offset.Max(leader.Reported[follower], fetch.Log.End);
        var entries = Reply(state, fetch, QuorumMessageKind.Entries, leader, leader.Log);
        Add(steps, QuorumStepKind.Report, fetch, entries, leader with
        {
            Reported = leader.Reported.SetItem(follower, reported),
        });
    }

    private static QuorumMessageState Reply(
        QuorumMessageState state,
        QuorumMessage request,
        QuorumMessageKind kind,
        QuorumNode node,
        QuorumModelLog log) =>
        !request.IsAwaited ? state : state with
        {
            Messages = state.Messages.Add(new QuorumMessage(
                kind, request.To, request.From, node.Epoch, log, node.HighWatermark)),
        };

    private static void Add(
        Steps steps, QuorumStepKind kind, QuorumMessage message, QuorumMessageState state, QuorumNode node)
    {
        var step = new QuorumStep(kind, message.To, message.From, node.Epoch, node.Log.End);
        steps.Add(new(step, state with { Quorum = state.Quorum.With(message.To, node) }));
    }
}
