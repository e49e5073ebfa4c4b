using System.Collections.Generic;

namespace Testbed.Tests.Engine.Node.Quorum;

/// <summary>Each has stood in some product, or takes one of the core's decisions away.</summary>
internal static class PlantedRaftBugs
{
    public static IReadOnlyList<PlantedRaftBug> All { get; } =
    [
        new("the vote is forgotten in a crash", [
            ("Do(new SaveState(next));", "Do(new SaveState(next with { VotedFor = ReplicaKey.None }));"),
        ]),
        new("answers leave before the state is saved", [
            ("var taken = _effects.ToArray();",
                "var taken = _effects.OrderBy(static effect => effect is SaveState).ToArray();"),
        ]),
        new("a vote is given again", [
            (": state.VotedFor == candidate;", ": isUpToDate;"),
        ]),
        new("votes of other epochs count", [
            ("if (call.Epoch == _replica.State.Epoch && call.IsPreVote == _isPreVote)", "if (true)"),
        ]),
        new("a log that lags can win", [
            ("? isUpToDate && state.Leader == NodeId.None", "? state.Leader == NodeId.None"),
            ("!hasLiveLeader && isUpToDate", "!hasLiveLeader"),
        ]),
        new("a voter with an empty disk votes at once", [
            ("!replica.IsNewcomer || VoteRules.IsNamed(call.To)", "true"),
        ]),
        new("a voter with an empty disk leads with a majority", [
            ("isNewcomer ? voters.Count : voters.Majority", "voters.Majority"),
        ]),
        new("half of the voters are a majority", [
            ("_voters.Length / 2 + 1", "(_voters.Length + 1) / 2"),
        ]),
        new("a restarted candidate goes on in its epoch", [
            ("var epoch = _replica.NextEpoch;", ""),
            ("_replica.Remember("
                + "_replica.State.WithNothingLost().InEpoch(epoch).VotingFor(_replica.Key));",
                """
                if (_replica.State.VotedFor != _replica.Key)
                {
                    var epoch = new LeaderEpoch(_replica.State.Epoch.Value + 1);
                    _replica.Remember(_replica.State.InEpoch(epoch).VotingFor(_replica.Key));
                }
                """),
            ("Invariant.Assert(_replica.State.Leader == NodeId.None);", ""),
        ]),
        new("a leader counts what it has not flushed", [
            ("? _replica.Log.FlushedEnd\n", "? _replica.Log.End\n"),
            ("Invariant.Assert(end <= Log.FlushedEnd);", ""),
        ]),
        new("a follower acknowledges what it has not flushed", [
            ("public bool IsSettled => FlushedEnd == End && !IsReplaced;",
                "public bool IsSettled => !IsReplaced;"),
            ("Invariant.Assert(end > FlushedEnd);\n        Invariant.Assert(end <= End);\n        ", ""),
        ]),
        new("records of earlier epochs are committed by counting", [
            ("return reached > epochStart ? Offset.Max(reached, highWatermark) : highWatermark;",
                "return Offset.Max(reached, highWatermark);"),
        ]),
        new("a high watermark is believed before the logs agree", [
            ("        if (response.Diverging is { } end)",
                "        _committed = response.HighWatermark;\n        if (response.Diverging is { } end)"),
            ("        // Accept the high watermark only now that the log is known to match the leader's.\n"
                + "        _committed = response.HighWatermark;\n", ""),
        ]),
        new("voters change twice at a time", [
            ("return highWatermark > epochStart && highWatermark > votersAt",
                "return highWatermark > epochStart"),
        ]),
        new("a removed leader that must go on does not", [
            ("Voters.MayHave(Key) && !Log.IsReplaced", "IsVoter && !Log.IsReplaced"),
        ]),
    ];
}
