using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Quorum;

/// <summary>
/// Recovers a replica's snapshot, log and election state from disk and starts the replica. The previous
/// process may have crashed between any two steps. If the log conflicts with the latest snapshot, the
/// snapshot wins.
/// </summary>
internal sealed class QuorumOpening
{
    private const string UnknownVotes = $"{QuorumStateText.FileName} cannot be read, so earlier votes are "
        + "unknown. You may delete it if this is the only controller, or while the others have a leader. "
        + "Otherwise it must be put back";

    private readonly IShard _shard;
    private readonly LogDirectory _logDir;
    private readonly QuorumSettings _settings;
    private readonly SnapshotStore _snapshots;
    private readonly List<IMetadataRecord> _credentials = [];    // those of the log after the snapshot
    private QuorumLog? _log;
    private SnapshotId? _sound;    // the newest snapshot, if it can be read
    private bool _isDamaged;

    private QuorumOpening(IShard shard, LogDirectory logDir, QuorumSettings settings)
    {
        _shard = shard;
        _logDir = logDir;
        _settings = settings;
        _snapshots = new SnapshotStore(logDir.Disk, QuorumLog.Directory);
    }

    /// <summary>
    /// Opens the replica in a log directory. On failure, returns a null quorum and a message for the
    /// operator; the node must then not start.
    /// </summary>
    public static async EngineTask<(MetadataQuorum? Quorum, string? Problem)> Open(
        IShard shard, LogDirectory logDir, QuorumSettings settings, IMetadataListener listener)
    {
        var opening = new QuorumOpening(shard, logDir, settings);
        var (quorum, problem) = await opening.Open(listener);
        if (opening._isDamaged && !logDir.IsOffline)
        {
            // One failed read is no reason to give up the log and the vote.
            await opening.Close();
            opening = new QuorumOpening(shard, logDir, settings);
            (quorum, problem) = await opening.Open(listener);
        }
        if (!opening._isDamaged
            || logDir.IsOffline || settings.FindsLeader is null || !await settings.FindsLeader())
        {
            return (quorum, problem);
        }
        await opening.Close();
        if (!await DamagedQuorumLog.SetAside(logDir.Disk, opening._sound))
        {
            return (null, problem);
        }
        shard.Trace.Emit(new QuorumLogSetAside(problem!));
        logDir.Repairs.Add(
            RepairKinds.Metadata, $"{problem!.Split("; ")[0]}, so the metadata is fetched again");
        return await new QuorumOpening(shard, logDir, settings).Open(listener);
    }

    private async EngineTask Close()
    {
        if (_log is not null)
        {
            await _log.Close();
        }
    }

    private async EngineTask<(MetadataQuorum? Quorum, string? Problem)> Open(IMetadataListener listener)
    {
        await _logDir.Disk.CreateDirectory(QuorumLog.Directory);
        await _logDir.Disk.SyncDirectory("");
        if (await _snapshots.List() is not { } ids)
        {
            return (null, $"{QuorumLog.Directory} cannot be listed; check the disk and its permissions");
        }
        var (oldest, newest) = ids.Count == 0 ? default : (ids[0], ids[^1]);
        var snapshot = ids.Count == 0 ? null : await Read(newest);
        if (ids.Count > 0 && snapshot is null)
        {
            return (null, $"snapshot {newest} of the metadata log cannot be read; put back a copy of it");
        }
        var log = _log = await QuorumLog.Open(_shard, _logDir, oldest.End);
        var (status, saved) = await log.ReadState();
        if (log.Problem is null && saved is null && status != IoStatus.NotFound)
        {
            return (null, UnknownVotes);
        }
        if (log.Problem is null && log.Start > newest.End)
        {
            _isDamaged = true;
            return (null, $"the metadata log begins at {log.Start}, but no snapshot covers earlier records");
        }
        if (log.Problem is null && !SnapshotRules.IsContinued(newest, log.Start, log.End, log.Epochs))
        {
            await log.Empty(newest.End);    // finish an interrupted snapshot installation
        }
        if (log.Problem is null && log.Start != oldest.End)
        {
            log.Forget(newest.End);
            oldest = newest;
        }
        if (log.Problem is { } problem || await ReadVoters(log, snapshot) is not { } voters)
        {
            _isDamaged = log.IsDamaged;
            return (null, log.Problem ?? "the metadata log cannot be read");
        }
        if (await ReadFounding(newest == default ? snapshot : null) is not { } founding)
        {
            return (null, "bootstrap.checkpoint cannot be read; put back a copy from another controller");
        }

        if (log.End == Offset.Zero && EmptyLogProblem(saved, founding, voters.Latest) is { } refusal)
        {
            return (null, refusal);
        }
        if (log.End == Offset.Zero && LacksBackup(saved, founding))
        {
            saved = ElectionState.Initial with { IsNewcomer = !_settings.IsFormatted, HasLostLog = true };
        }
        var guard = new SettingsGuard(_shard, _logDir.Disk, _settings);
        var stored = new StoredAddresses(log, snapshot, _settings.NodeId);
        var isAllowed = await guard.Allows(voters.Latest, stored);
        var quorum = new MetadataQuorum(
            _shard,
            _settings,
            listener,
            log,
            _snapshots,
            NewCore(saved, new LogOutline(log.Epochs.Starts, oldest, log.End, newest), voters))
        {
            BootstrapRecords = founding,
            StoredCredentials = CredentialsAfter(newest == default ? founding : snapshot!.Records),
        };
        _settings.Opened?.Invoke(quorum);
        quorum.Start(newest == default ? null : snapshot, isAllowed ? null : guard);
        return (quorum, null);
    }

    private string? EmptyLogProblem(
        ElectionState? saved, IReadOnlyList<IMetadataRecord> founding, VoterSet voters)
    {
        // A cluster from a backup begins with replicas, whose topics are in its first records.
        var isRestored = !_settings.HasRegistered && founding.OfType<TopicRecord>().Any();
        if (!isRestored && saved is not { HasLostLog: true } && _settings.EmptyLogProblem is { } problem)
        {
            return problem;
        }
        var isAlone = voters.Voters is [var only] && only.Key.Node == _settings.NodeId;
        return isAlone && LacksBackup(saved, founding)
            ? $"{_settings.ClusterId} is the id of a restored cluster, but these directories are new. Fill "
                + "them with testbed format --from-backup, or remove cluster.id"
            : null;
    }

    /// <summary>Such a node must not found the restored cluster, so it votes once it has caught up.</summary>
    private bool LacksBackup(ElectionState? saved, IReadOnlyList<IMetadataRecord> founding) =>
        saved is null && founding is [] && RestoredIds.Has(_settings.ClusterId);

    private List<IMetadataRecord> CredentialsAfter(IEnumerable<IMetadataRecord> first) =>
        [.. first.Where(IsCredential), .. _credentials];

    private static bool IsCredential(IMetadataRecord record) =>
        record is UserScramCredentialRecord or RemoveUserScramCredentialRecord;

    private RaftCore NewCore(ElectionState? saved, LogOutline log, VoterHistory voters)
    {
        var self = new ReplicaKey(_settings.NodeId, _logDir.Id);
        var first = ElectionState.Initial with
        {
            IsNewcomer = !_settings.IsFormatted && log.End == Offset.Zero,
        };
        return new RaftCore(
            new ReplicaSettings(_settings.ClusterId, self, _settings.Timeouts)
            {
                OnlyJoins = _settings.OnlyJoins,
                FirstElection = EpochSkip.FirstElection(log.Last.Epoch, _shard.WallMs - _log!.LastMs ?? 0),

                // A shorter log is being fetched again, and may end with uncommitted records.
                CommittedBefore =
                    new(_settings.LastBrokerEpoch < log.End.Value ? _settings.LastBrokerEpoch + 1 : 0),
            },
            InitialState(saved ?? first, log.Last.Epoch, self),
            log,
            voters,
            _shard.Random("quorum"),
            _shard.Now);
    }

    /// <summary>
    /// Reads bootstrap.checkpoint. Returns no records if it is missing, null if it is corrupt. Kafka 4.4
    /// formats a controller without that file, and puts the records into the snapshot at offset 0 (KIP-1170).
    /// </summary>
    private async EngineTask<IReadOnlyList<IMetadataRecord>?> ReadFounding(MetadataSnapshot? first) =>
        first is { Records.Count: > 0 } ? first.Records
        : await _snapshots.ReadBootstrap() is { } bytes ? MetadataSnapshot.TryRead(default, bytes)?.Records
        : [];

    private async EngineTask<MetadataSnapshot?> Read(SnapshotId id)
    {
        var read = await _snapshots.Read(id, 0, int.MaxValue);
        var snapshot = read is { } whole ? MetadataSnapshot.TryRead(id, whole.Bytes) : null;
        _sound = snapshot?.Id;

        // Valid batches with unknown records are those of a newer release.
        _isDamaged = snapshot is null && read is { } some && !MetadataSnapshot.IsWhole(some.Bytes);
        return snapshot;
    }

    /// <summary>
    /// Returns the election state to start with. If the log has a higher epoch, the quorum-state file is
    /// missing or outdated, and the vote in that epoch is unknown. Recording a vote for itself keeps the
    /// replica from voting twice.
    /// </summary>
    private static ElectionState InitialState(ElectionState saved, LeaderEpoch logEpoch, ReplicaKey self) =>
        logEpoch > saved.Epoch ? saved.InEpoch(logEpoch).VotingFor(self) : saved;

    /// <summary>
    /// Rebuilds the voter history from the snapshot and the log, and collects the log's credentials. Returns
    /// null if the log cannot be read.
    /// </summary>
    private async EngineTask<VoterHistory?> ReadVoters(QuorumLog log, MetadataSnapshot? snapshot)
    {
        var history = new VoterHistory(snapshot?.Voters ?? _settings.Voters);
        var end = Offset.Max(log.Start, snapshot?.Id.End ?? Offset.Zero);
        while (end < log.End)
        {
            if (await log.Read(end, log.End) is not [_, ..] batches)
            {
                return null;
            }
            foreach (var batch in batches)
            {
                if (batch.Voters is { } voters)
                {
                    history.Add(batch.Start, voters);
                }
                if (_settings.ReadsCredentials)
                {
                    _credentials.AddRange((BatchBytes.TryReadRecords(batch) ?? []).Where(IsCredential));
                }
                end = batch.End;
            }
        }
        return history;
    }
}
