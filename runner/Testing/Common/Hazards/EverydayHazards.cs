using System.Collections.Generic;
using Testbed.Sim.Faults;

namespace Testbed.Testing.Common;

/// <summary>The hazards that each service meets sooner or later. Their harm is a failure.</summary>
internal static class EverydayHazards
{
    public const string Subject = "Groups, processes and connections";

    public static IReadOnlyList<Hazard> All { get; } =
    [
        new(EffectNames.Of(CallEffect.Kill), Subject)
        {
            Effect = "The service dies between two steps, and gets each record after its last commit again.",
            Condition = "A process crashes, or runs out of memory.",
            Cure = "Commit after the work is done, and make the work safe to repeat.",
            InProcesses = HazardCoverage.ByFaults(CallEffect.Kill),
            InSimulator = HazardCoverage.ByFaults(CallEffect.Kill),
        },
        new(EffectNames.Of(CallEffect.Hang), Subject)
        {
            Effect = "A write still waits in the client when the service commits and dies.",
            Condition = "A connection stalls before a crash.",
            Cure = "Wait for the delivery reports before you store or commit an offset.",
            InProcesses = HazardCoverage.ByFaults(CallEffect.Hang),
            InSimulator = HazardCoverage.ByFaults(CallEffect.Hang),
        },
        new(EffectNames.Of(CallEffect.Deploy), Subject)
        {
            Effect = "The service must stop in the middle of its work.",
            Condition = "A deployment replaces the process.",
            Cure = "Commit only finished work when you close the consumer.",
            InProcesses = HazardCoverage.ByFaults(CallEffect.Deploy),
            InSimulator = HazardCoverage.ByFaults(CallEffect.Deploy),
        },
        new(EffectNames.Of(CallEffect.Freeze), Subject)
        {
            Effect = "The service goes on with a partition that another member owns by now. Its commit or "
                + "its transaction then fails.",
            Condition = "A runtime or a machine pauses for longer than the session timeout.",
            Cure = "Use transactions, or let the store refuse an older version.",
            InProcesses = HazardCoverage.ByFaults(CallEffect.Freeze),
            InSimulator = HazardCoverage.ByFaults(CallEffect.Freeze),
        },
        new(EffectNames.Of(CallEffect.Rebalance), Subject)
        {
            Effect = "Partitions are taken away and given back, also in the middle of a batch.",
            Condition = "An instance starts or stops.",
            Cure = "Finish or drop the work of a revoked partition, and reset its state.",
            InProcesses = HazardCoverage.ByFaults(CallEffect.Rebalance),
            InSimulator = HazardCoverage.ByFaults(CallEffect.Rebalance),
        },
        new(EffectNames.Of(CallEffect.Slow), Subject)
        {
            Effect = "One record takes longer than max.poll.interval.ms, and the group drops the member.",
            Condition = "A server is overloaded, or a quota throttles the client.",
            Cure = "Poll fewer records, or pause the partitions and keep polling.",
            InProcesses = HazardCoverage.ByFaults(CallEffect.Slow),
            InSimulator = HazardCoverage.ByFaults(CallEffect.Slow),
        },
        new(EffectNames.Of(CallEffect.LoseResponse), Subject)
        {
            Effect = "A write or a commit has happened, but the client sees only an error.",
            Condition = "A connection is reset.",
            Cure = "Set enable.idempotence=true, and do not send a record again by yourself.",
            InProcesses = HazardCoverage.ByFaults(CallEffect.LoseResponse),
            InSimulator = HazardCoverage.ByFaults(CallEffect.LoseResponse),
        },
        new(EffectNames.Of(CallEffect.Refuse), Subject)
        {
            Effect = "A broker refuses writes or commits for a moment.",
            Condition = "A broker restarts, or a coordinator loads its groups.",
            Cure = "Leave the client's retries on.",
            InProcesses = HazardCoverage.ByFaults(CallEffect.Refuse),
            InSimulator = HazardCoverage.ByFaults(CallEffect.Refuse),
        },
        new(EffectNames.Of(CallEffect.Restart), Subject)
        {
            Effect = "Leaders and coordinators move to other brokers.",
            Condition = "The brokers are restarted one after another.",
            Cure = "Leave the client's retries on, and give it several bootstrap servers.",
            InProcesses = HazardCoverage.ByFaults(CallEffect.Restart),
            InSimulator = HazardCoverage.By("its random faults of brokers"),
        },
        new(EffectNames.Of(CallEffect.Fail), Subject)
        {
            Effect = "A write fails for good.",
            Condition = "The delivery timeout ends, or a broker has an error.",
            Cure = "Check each delivery report, and commit nothing beyond a failed record.",
            InProcesses = HazardCoverage.ByFaults(CallEffect.Fail),
            InSimulator = HazardCoverage.ByFaults(CallEffect.Fail),
        },
        new("partition-order", Subject)
        {
            Effect = "Records of different partitions arrive in any order, and each partition has its own "
                + "offsets.",
            Condition = "A topic has several partitions.",
            Cure = "Give related records the same key, and keep offsets for each partition.",
            InProcesses = HazardCoverage.By("runs with three partitions"),
            InSimulator = HazardCoverage.By("topics with several partitions, as with `VariedInputs`"),
        },
    ];
}
