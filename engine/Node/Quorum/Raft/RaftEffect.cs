using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// A command that <see cref="RaftCore"/>, which does no I/O, gives to its host. The host executes effects in
/// order and starts each only after earlier ones are durable, so a vote is on disk before it is sent. Appends
/// are the exception; the host reports their flush later. A crash may occur between any two effects.
/// </summary>
internal closed record RaftEffect;

/// <summary>Save the election state durably: write a file, rename it, and sync the directory.</summary>
internal sealed record SaveState(ElectionState State) : RaftEffect;

/// <summary>
/// Send a request to <see cref="QuorumCall.To"/>, or to any reachable replica if that is None. Pass the
/// response to the core together with the request. A lost request need not be reported.
/// </summary>
internal sealed record Ask(QuorumCall Call) : RaftEffect;

/// <summary>Send the response to the request identified by <paramref name="Token"/>.</summary>
internal sealed record SendResponse(long Token, QuorumResponse Reply) : RaftEffect;

/// <summary>
/// Respond with the flushed batches from <paramref name="Start"/>, as many as fit and at least one. If this
/// replica loses leadership during the read, the log may have been truncated, so the batches must not be
/// sent.
/// </summary>
internal sealed record RespondWithBatches(long Token, QuorumFetchResponse Reply, Offset Start) : RaftEffect;

/// <summary>Respond with a chunk of the requested snapshot, or with an error.</summary>
internal sealed record RespondWithSnapshot(long Token, FetchSnapshotCall Call) : RaftEffect;

/// <summary>Append batches whose offsets continue from the log end.</summary>
internal sealed record AppendBatches(IReadOnlyList<LogBatch> Batches) : RaftEffect;

/// <summary>
/// Append the epoch's first batch, a LeaderChange record, at <paramref name="At"/>. With
/// <paramref name="IsNamingVoters"/>, the log has no voter set yet, and KRaftVersion and Voters records
/// follow in the same batch.
/// </summary>
internal sealed record AppendLeaderChange(
    LeaderEpoch Epoch,
    Offset At,
    VoterSet Voters,
    IReadOnlyList<ReplicaKey> Granting,
    bool IsNamingVoters) : RaftEffect
{
    public Offset End => At + (IsNamingVoters ? 3 : 1);
}

/// <summary>
/// Append a batch with a Voters record at <paramref name="At"/>. The log's first Voters record
/// (<paramref name="IsFirst"/>) is preceded by a KRaftVersion record.
/// </summary>
internal sealed record AppendVoters(LeaderEpoch Epoch, Offset At, VoterSet Voters, bool IsFirst) : RaftEffect
{
    public Offset End => At + (IsFirst ? 2 : 1);
}

/// <summary>Truncate the log to <paramref name="End"/>, which is a batch boundary.</summary>
internal sealed record TruncateLog(Offset End) : RaftEffect;

/// <summary>
/// Write a fetched snapshot chunk at <paramref name="Position"/>. Position 0 starts a new file.
/// </summary>
internal sealed record StoreSnapshotPart(SnapshotId Snapshot, long Position, ReadOnlyMemory<byte> Bytes)
    : RaftEffect;

/// <summary>
/// Make a fully downloaded snapshot durable, reset the log to start at the snapshot's end, and load the
/// snapshot. Then call <see cref="RaftCore.OnSnapshotInstalled"/> or
/// <see cref="RaftCore.OnSnapshotRefused"/>.
/// </summary>
internal sealed record InstallSnapshot(SnapshotId Snapshot) : RaftEffect;

/// <summary>Report that all records below <paramref name="To"/> are committed and in the local log.</summary>
internal sealed record MoveHighWatermark(Offset To) : RaftEffect;

/// <summary>Report that this replica's role or leader changed. The leader is None while unknown.</summary>
internal sealed record ChangeRole(RaftRole Role, LeaderEpoch Epoch, NodeId Leader) : RaftEffect
{
    /// <summary>The first offset of the epoch if this replica is the leader; otherwise null.</summary>
    public Offset? EpochStart { get; init; }
}

/// <summary>
/// Use the endpoint that the leader announced. It may differ from the voter set until the leader has updated
/// its entry there.
/// </summary>
internal sealed record RememberLeader(NodeId Leader, VoterEndpoint Endpoint) : RaftEffect;

/// <summary>
/// Stop the node, because this leader lacks records that the replica knows to be committed.
/// </summary>
internal sealed record RefuseLeader(NodeId Leader) : RaftEffect;

/// <summary>
/// Report that a candidate got no vote, because this replica started on an empty disk and has not caught up.
/// </summary>
internal sealed record WithholdVote(NodeId Candidate) : RaftEffect;
