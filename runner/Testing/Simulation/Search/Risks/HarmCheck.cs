using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Clients;
using Testbed.Testing.Simulation.Hazards;
using Testbed.Testing.Simulation.Scenarios;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Decides whether a hazard has harmed a service. A failed run is no proof, because the test's assertions
/// know nothing of the hazard. The check therefore compares the run with control runs.
/// </summary>
/// <remarks>
/// A crash, a service that is stuck, and a failed assertion are harm, with these exceptions:
/// <list type="bullet">
/// <item>A correct service may write a result for a malformed record or a tombstone, and may write a
/// different result for a large-record. With these hazards, a failed assertion therefore counts only if
/// something is lost: an input is unread, or there are fewer writes or calls than without the hazard. With
/// the first two, it also counts if one of cluster's assertions reports a lost input.</item>
/// <item>A result may need the key, the timestamp or the usual headers. With null-key and odd-timestamps, and
/// with odd-headers on inputs that have headers, a failed assertion counts only if an input is unread.</item>
/// <item>After an error of a write, a failed assertion counts only if a result is missing, and the service
/// has neither put the record elsewhere nor told its caller. After long-stop, it counts only if a result is
/// repeated.</item>
/// <item>A service may end and start again after missing-topic, expired-producer, and each hazard that hits a
/// write.</item>
/// <item>A failed run is repeated with the same pauses and restarts, but without the hazard. If that control
/// run fails too, the hazard stands under "Not shown". So does a hazard whose run fails only because the
/// offsets or partitions differ.</item>
/// <item>expired-records and recreated-topic delete only records that the services have finished. They do not
/// count for a service that reads those records again after a restart.</item>
/// </list>
/// </remarks>
internal sealed class HarmCheck(ClusterScenario scenario)
{
    private const string FailsAnyway = "the test also fails in a similar run without that hazard";
    private const string NeedsPlaces = "the test also fails if only the offsets or partitions differ";
    private const string NeedsDate = "the test's results change with the date, but none is repeated";

    /// <summary>The control runs so far.</summary>
    public int RunCount { get; private set; }

    /// <summary>Takes a finished run with a hazard.</summary>
    public HarmVerdict Judge(Trial tried)
    {
        var (hazard, scene) = (tried.Case.Hazard!, HazardScene.Of(tried.Run));
        if (scene.Gap is not null || scene.Event is null)
        {
            return HarmVerdict.Unknown(scene.Gap ?? "the run did not get that far");
        }
        if (tried.Key is null || !IsExposed(tried))
        {
            return HarmVerdict.None;
        }
        var control = Run(tried, hazard with { IsControl = true });
        if (control.Key is not null)
        {
            return HarmVerdict.Unknown(FailsAnyway);
        }
        if (hazard.Kind is HazardKind.ExpiredRecords or HazardKind.RecreatedTopic
            && ClientFacts.Of(control.Run.Parts).RepeatedReads.Contains(hazard.Topic))
        {
            return HarmVerdict.Unknown("a service needs the old records again after a restart");
        }
        var promise = tried.Run.World.Violation!.Promise;
        var isOfTest = promise.Id == ScenarioPromises.TestPasses
            || promise.Words.EndsWith(SimulatedCluster.UnmetCondition, StringComparison.Ordinal);
        return isOfTest ? JudgeAssertion(tried, control) : HarmVerdict.Harm;
    }

    private HarmVerdict JudgeAssertion(Trial failed, Trial control)
    {
        var hazard = failed.Case.Hazard!;
        if (ServiceSteps.HasUnreadInputs(failed.Run, hazard.Topic)
            && !ServiceSteps.HasUnreadInputs(control.Run, hazard.Topic))
        {
            // A service may look for new topics and partitions on a slow timer.
            RunCount++;
            return failed.PassesWithMoreTime(scenario) ? HarmVerdict.None : HarmVerdict.Harm;
        }
        if (hazard.Kind == HazardKind.LongStop)
        {
            var isRepeat = failed.Run.Error is DeliveryException { IsRepeat: true };
            return isRepeat || HasFewerResults(control, failed)
                ? HarmVerdict.Harm
                : HarmVerdict.Unknown(NeedsDate);
        }
        if (!Counts(failed, control))
        {
            return HarmVerdict.None;
        }

        // The control runs of these two hazards have other offsets or partitions, and nothing else.
        HazardKind? moved = hazard.Kind switch
        {
            HazardKind.NewPartition => HazardKind.IdlePartition,
            HazardKind.Duplicate or HazardKind.Malformed or HazardKind.Tombstone or HazardKind.OffsetGaps
                or HazardKind.ExpiredRecords or HazardKind.RecreatedTopic => HazardKind.HugeOffset,
            _ => null,
        };
        return moved is { } kind && Run(failed, new(kind, hazard.Topic) { IsControl = true }).Key is not null
            ? HarmVerdict.Unknown(NeedsPlaces)
            : HarmVerdict.Harm;
    }

    /// <summary>A correct service may have a result for an extra record, or another for a variant.</summary>
    private static bool Counts(Trial failed, Trial control) => failed.Case.Hazard!.Kind switch
    {
        HazardKind.Malformed or HazardKind.Tombstone => HasFewerResults(failed, control)
            || failed.Run.Error is DeliveryException { IsLoss: true },
        HazardKind.LargeRecord => HasFewerResults(failed, control),
        var kind when WriteErrorHazard.Has(kind) => !HasPassedOn(failed, control)
            && (HasFewerResults(failed, control) || failed.Run.Error is DeliveryException { IsLoss: true }),
        HazardKind.NullKey or HazardKind.OddTimestamps => false,
        HazardKind.OddHeaders => !ClientFacts.Of(control.Run.Parts).TestWrites.Exists(
            record => record.Topic == failed.Case.Hazard.Topic && !record.Headers.IsEmpty),
        _ => true,
    };

    /// <summary>
    /// Whether a service has done something else for a failed write: it has written a dead letter, has made
    /// another kind of call, or has given its own caller an error.
    /// </summary>
    private static bool HasPassedOn(Trial failed, Trial control)
    {
        var usual = CallsOf(control);
        return ErrorCountOf(failed) > ErrorCountOf(control) || CallsOf(failed).Any(call => call.Key switch
        {
            (ServiceCallKind.Produce, var topic) =>
                topic != failed.Case.Hazard!.Topic && call.Value > usual.GetValueOrDefault(call.Key),
            var (kind, _) =>
                (AtCall.IsToDependency(kind) || kind == ServiceCallKind.File) && !usual.ContainsKey(call.Key),
        });

        static Dictionary<(ServiceCallKind, string), int> CallsOf(Trial trial) =>
            trial.Run.Aimed.Made.CountBy(static one => (one.Kind, one.Target)).ToDictionary();

        static int ErrorCountOf(Trial trial) => trial.Run.Journal.Entries.Count(
            static one => one is { AnsweredAt: not null, Result: ['4' or '5', ..] });
    }

    /// <summary>Compares the stored records of the services, or else their other calls.</summary>
    private static bool HasFewerResults(Trial failed, Trial control)
    {
        var writes = control.Run.Journal.Entries.Any(static entry => entry.Written is not null);
        return ResultsOf(failed).Count() < ResultsOf(control).Count();

        IEnumerable<JournalEntry> ResultsOf(Trial trial) => trial.Run.Journal.Entries.Where(entry => writes
            ? entry.Written is not null
            : entry is { Kind: EntryKind.Call, Action: not null, MarksOffsets: false, IsIdlePoll: false });
    }

    /// <summary>For a consumer that skips it, an aborted record is only the hazard offset-gaps.</summary>
    private static bool IsExposed(Trial tried) => tried.Case.Hazard!.Kind != HazardKind.AbortedInput
        || tried.Run.Journal.Entries.Any(entry =>
            entry.Kind == EntryKind.Read && entry.Cause?.Place == HazardScene.Of(tried.Run).FollowedPlace);

    private Trial Run(Trial tried, ScenarioHazard control)
    {
        RunCount++;
        return Trial.Of(scenario, tried.Case with { Hazard = control });
    }
}

/// <summary>A run's result for its hazard.</summary>
/// <param name="IsHarm">Whether the hazard has harmed a service.</param>
/// <param name="Gap">Why the run shows nothing, after the word "because"; null if it has a verdict.</param>
internal sealed record HarmVerdict(bool IsHarm, string? Gap)
{
    public static HarmVerdict None { get; } = new(false, null);

    public static HarmVerdict Harm { get; } = new(true, null);

    public static HarmVerdict Unknown(string gap) => new(false, gap);
}
