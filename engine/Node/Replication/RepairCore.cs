using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Replication;

/// <summary>
/// Decides what a broker does about its damaged replicas. The folder Repairs carries it out.
/// </summary>
/// <remarks>
/// <para>
/// A fetch, a recovery or a scrub finds that a replica cannot read its records, or that it has other records
/// than the rest of the ISR. The rule is that bytes are replaced only by bytes that were read without damage,
/// and that the old ones stay until then. The broker first overwrites the damaged batches with those of
/// another replica. If none fit, it reads the leader's whole log, because a damaged leader may need this
/// replica. Only then does it give the replica up, and copy it again.
/// </para>
/// <code>
///   stage       step                outcome                         next stage
///   (sound)                         damage, or a lost vote          Damaged
///   Damaged     repair in place     no damage is left               (sound)
///                                   no replica has the batches      Damaged, after a pause
///                                   only new files can help         NeedsCopy
///   NeedsCopy   read some of the    more of it is left              NeedsCopy, after the others
///               leader's log        damage, or the ISR needs it     Damaged, after a pause
///                                   all of it is sound              GivenUp
///   GivenUp                         an empty log has replaced it    (sound), with replaced files
/// </code>
/// <para>
/// Heartbeats name the replicas of the first two stages, so that others lead. One step runs at a time for
/// each of these stages, and a long read of a leader takes many steps. So a new copy delays no repair in
/// place, and a large copy delays no small one for long.
/// </para>
/// </remarks>
internal sealed class RepairCore
{
    /// <summary>For this time, readers get an error after which they try again.</summary>
    private const long PatienceMs = 10_000;

    private readonly SortedDictionary<ReplicaId, RepairCase> _cases = [];
    private readonly SortedDictionary<ReplicaId, int> _repairCounts = [];

    // At most one for each stage. A case stays here until its step ends, even if it is closed meanwhile.
    private readonly List<RepairCase> _running = [];

    // A replica has none of these once it is in sync again.
    private readonly List<ReplacedDirectory> _replaced = [];

    /// <summary>The replicas that should not lead.</summary>
    public IEnumerable<ReplicaId> Damaged =>
        _cases.Values.Where(static it => it.Stage != RepairStage.GivenUp).Select(static it => it.Replica);

    public IReadOnlyList<ReplacedDirectory> Replaced => _replaced;

    /// <summary>Whether the replica has no known damage, and is not being copied again.</summary>
    public bool IsSound(ReplicaId replica) =>
        !_cases.ContainsKey(replica) && !_replaced.Exists(it => it.Replica == replica);

    /// <summary>Whether a repair or another leader may soon serve the replica's damaged records.</summary>
    public bool IsHelpNear(ReplicaId replica, Instant now) =>
        _cases.TryGetValue(replica, out var known) && now.MsSince(known.FoundAt) < PatienceMs;

    /// <summary>Whether an empty log may replace the replica, because the leader's log is sound.</summary>
    public bool IsGivenUp(ReplicaId replica) =>
        _cases.GetValueOrDefault(replica)?.Stage == RepairStage.GivenUp;

    /// <summary>Rises with each repair in place, after which failed work is worth another attempt.</summary>
    public int RepairCount(ReplicaId replica) => _repairCounts.GetValueOrDefault(replica);

    /// <summary>Returns true if the replica was sound.</summary>
    public bool OnDamaged(ReplicaId replica, Instant now) => _cases.TryAdd(replica, new(replica, now));

    /// <summary>
    /// Notes whether the other replicas have a record that this one lacks or has otherwise.
    /// </summary>
    public void OnVote(ReplicaId replica, bool isLost) =>
        _cases.GetValueOrDefault(replica)?.IsOutvoted = isLost;

    /// <summary>Returns when the next step of a stage is due; Never if no replica is in it.</summary>
    public Instant DueAt(RepairStage stage) => First(stage)?.DueAt ?? Instant.Never;

    /// <summary>Begins the step that has waited longest; returns null if none is due.</summary>
    public RepairCase? BeginStep(RepairStage stage, Instant now)
    {
        Invariant.Assert(stage != RepairStage.GivenUp);
        Invariant.Assert(!_running.Exists(it => it.Stage == stage));
        if (First(stage) is not { } next || next.DueAt > now)
        {
            return null;
        }
        _running.Add(next);
        return next;
    }

    public void OnSegmentRepaired(RepairCase step)
    {
        Invariant.Assert(_running.Contains(step));
        Invariant.Assert(step.Stage == RepairStage.Damaged);
        if (IsOpen(step))
        {
            _repairCounts[step.Replica] = RepairCount(step.Replica) + 1;
        }
    }

    /// <summary>Ends a repair in place.</summary>
    public void OnRepairEnded(RepairCase step, RepairOutcome outcome, Instant now)
    {
        if (!EndStep(step, RepairStage.Damaged))
        {
            return;
        }
        if (outcome == RepairOutcome.Gone || (outcome == RepairOutcome.Sound && !step.IsOutvoted))
        {
            _cases.Remove(step.Replica);
        }
        else if (outcome == RepairOutcome.NeedsNewFiles || step.IsOutvoted)
        {
            step.BecomeDue(RepairStage.NeedsCopy, now);
            step.NeedsNewFiles = outcome == RepairOutcome.NeedsNewFiles;
        }
        else
        {
            step.BecomeDue(RepairStage.Damaged, now.PlusMs(step.Pause.NextMs()));
        }
    }

    /// <summary>Ends a read of the leader's log. Returns true if the replica is now given up.</summary>
    /// <param name="step">The case.</param>
    /// <param name="read">Null if the leader has damage, or the partition cannot spare the replica.</param>
    /// <param name="now">The time.</param>
    public bool OnLeaderRead(RepairCase step, LeaderReading? read, Instant now)
    {
        if (!EndStep(step, RepairStage.NeedsCopy))
        {
            return false;
        }
        if (read is not { } sound || !(step.NeedsNewFiles || step.IsOutvoted))
        {
            step.BecomeDue(RepairStage.Damaged, now.PlusMs(step.Pause.NextMs()));
            return false;
        }
        Invariant.Assert(step.Leader is null || step.Leader.Value.Epoch == sound.Epoch);
        Invariant.Assert(step.Leader is null || step.Leader.Value.SoundEnd < sound.SoundEnd);
        step.BecomeDue(sound.IsComplete ? RepairStage.GivenUp : RepairStage.NeedsCopy, now);
        step.Leader = sound;
        return sound.IsComplete;
    }

    /// <summary>
    /// Called when the replica's log is removed, or is about to be replaced by an empty one.
    /// </summary>
    public void OnLogGone(ReplicaId replica)
    {
        _cases.Remove(replica);
        _repairCounts.Remove(replica);
    }

    /// <summary>Called for the files of a replica that was given up, also by an earlier process.</summary>
    public void OnReplaced(ReplacedDirectory files)
    {
        if (!_replaced.Contains(files))
        {
            _replaced.Add(files);
        }
    }

    public void OnDeleted(ReplacedDirectory files)
    {
        var wasKnown = _replaced.Remove(files);
        Invariant.Assert(wasKnown);
    }

    private RepairCase? First(RepairStage stage) =>
        _cases.Values.Where(it => it.Stage == stage).MinBy(static it => it.DueAt);

    private bool IsOpen(RepairCase step) => _cases.GetValueOrDefault(step.Replica) == step;

    /// <summary>Returns false if the log has gone during the step.</summary>
    private bool EndStep(RepairCase step, RepairStage stage)
    {
        var wasRunning = _running.Remove(step);
        Invariant.Assert(wasRunning);
        Invariant.Assert(step.Stage == stage);
        return IsOpen(step);
    }
}

/// <summary>See the table of <see cref="RepairCore"/>.</summary>
internal enum RepairStage
{
    Damaged,
    NeedsCopy,
    GivenUp,
}

/// <summary>The result of a repair in place.</summary>
internal enum RepairOutcome
{
    Sound,
    StillDamaged,
    NeedsNewFiles,

    /// <summary>The replica is removed, or its log directory has failed.</summary>
    Gone,
}

/// <summary>How far the leader of one epoch has read its log without damage.</summary>
/// <param name="Epoch">The leader epoch.</param>
/// <param name="SoundEnd">The records below this offset are sound.</param>
/// <param name="End">The leader's high watermark when the reading began.</param>
internal readonly record struct LeaderReading(LeaderEpoch Epoch, Offset SoundEnd, Offset End)
{
    public bool IsComplete => SoundEnd >= End;
}

/// <summary>The files of a replica that was given up, under the name that they have now.</summary>
internal sealed record ReplacedDirectory(ReplicaId Replica, string LogDirectory, string Name);
