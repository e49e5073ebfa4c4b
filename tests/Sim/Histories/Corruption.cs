using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;

namespace Testbed.Tests.Sim.Histories;

/// <summary>
/// Ways to make a good history a bad one by one change. Each picks its victim at random, and is false where
/// the history has none.
/// </summary>
internal sealed class Corruption(List<ToyStep> steps, Prng random)
{
    private const int Stranger = ToyCluster.LastReader + 1;

    /// <summary>Hides a stored record from all consumers, although they polled later records.</summary>
    public bool LoseRecord() =>
        Pick(step => IsAcknowledged(step) && !IsLast(step)) is { } lost && Hide(lost);

    /// <summary>The end of a partition is gone, with one record that is stored.</summary>
    public bool LoseEnd()
    {
        if (Pick(step => IsAcknowledged(step) && IsLast(step)) is not { } lost)
        {
            return false;
        }
        var end = steps.FindIndex(step => IsEndOf(lost)(step));
        steps[end] = steps[end] with { Offset = lost.Offset };
        return Hide(lost);
    }

    /// <summary>
    /// A transaction whose end its client does not know has committed, and lacks one of its records.
    /// </summary>
    public bool TearTransaction() =>
        Pick(step => IsReadBack(step)
            && OutcomeOf(step) == Outcome.Unknown
            && IsToldStored(step)
            && !IsLast(step)
            && steps.Exists(other => IsReadBack(other) && IsPartner(other, step)))
            is { } lost && Hide(lost);

    public bool SwapRecords()
    {
        var at = PickIndex(i => i > 0
            && IsReadBack(steps[i])
            && IsReadBack(steps[i - 1])
            && steps[i - 1].Partition == steps[i].Partition);
        if (at > 0)
        {
            var (before, after) = (steps[at - 1], steps[at]);
            steps[at - 1] = before with { Record = after.Record };
            steps[at] = after with { Record = before.Record };
        }
        return at > 0;
    }

    /// <summary>A record is at the end of its partition once more.</summary>
    public bool StoreTwice() =>
        Pick(IsReadBack) is { } twice
            && Reveal(twice with { Offset = steps.Last(IsEndOf(twice)).Offset }, steps.Count);

    public bool RevealAborted() =>
        Pick(step => step.Kind == ToyStepKind.Stored && OutcomeOf(step) == Outcome.Failed) is { } aborted
            && Reveal(aborted, steps.Count);

    /// <summary>Makes a consumer poll a record before its transaction sends a later one.</summary>
    public bool RevealEarly()
    {
        var at = PickIndex(i => steps[i].Kind == ToyStepKind.Stored
            && OutcomeOf(steps[i]) == Outcome.Ok
            && steps.FindLastIndex(step => step.Kind == ToyStepKind.Sent
                && step.Operation == steps[i].Operation) > i);
        return at >= 0 && Reveal(steps[at], at + 1);
    }

    public bool SkipRecord()
    {
        var at = PickIndex(i => IsPolledByReader(i) && Neighbour(i, -1) >= 0 && Neighbour(i, 1) >= 0);
        if (at >= 0)
        {
            steps.RemoveAt(at);
        }
        return at >= 0;
    }

    public bool GoBack()
    {
        var at = PickIndex(i => IsPolledByReader(i) && Neighbour(i, -1) >= 0);
        if (at >= 0)
        {
            steps.Insert(at + 1, steps[Neighbour(at, -1)] with { Operation = steps[at].Operation });
        }
        return at >= 0;
    }

    private static bool IsReadBack(ToyStep step) =>
        step is { Kind: ToyStepKind.Polled, Client: ToyCluster.LastReader };

    private bool IsAcknowledged(ToyStep step) =>
        IsReadBack(step) && OutcomeOf(step) == Outcome.Ok && IsToldStored(step);

    private static Predicate<ToyStep> IsSentAs(RecordIdentity record) =>
        step => step.Kind == ToyStepKind.Sent && step.Record == record;

    private static Func<ToyStep, bool> IsEndOf(ToyStep polled) =>
        step => step.Kind == ToyStepKind.ReadBack && step.Partition == polled.Partition;

    private Outcome OutcomeOf(ToyStep step)
    {
        var operation = steps.Find(IsSentAs(step.Record))!.Operation;
        return steps.Find(end => end.Kind == ToyStepKind.Ended && end.Operation == operation)?.Outcome
            ?? Outcome.Unknown;
    }

    private bool IsToldStored(ToyStep polled) =>
        steps.Exists(step => step.Kind == ToyStepKind.Stored && step.Record == polled.Record);

    private bool IsLast(ToyStep polled) =>
        steps.FindLast(step => IsReadBack(step) && step.Partition == polled.Partition) == polled;

    private bool IsPartner(ToyStep one, ToyStep other) =>
        one != other
            && steps.Find(IsSentAs(one.Record))!.Operation == steps.Find(IsSentAs(other.Record))!.Operation;

    /// <summary>By a client that only reads, of a record that is there to the end.</summary>
    private bool IsPolledByReader(int at) =>
        steps[at].Kind == ToyStepKind.Polled
            && steps[at].Client is >= ToyCluster.FirstReader and < ToyCluster.LastReader
            && steps.Exists(step => IsReadBack(step) && step.Record == steps[at].Record);

    /// <summary>
    /// Finds the client's previous (-1) or next (1) poll of the partition, unless a seek or an assignment
    /// intervenes.
    /// </summary>
    private int Neighbour(int at, int direction)
    {
        for (var i = at + direction; i >= 0 && i < steps.Count; i += direction)
        {
            if (steps[i].Client != steps[at].Client)
            {
                continue;
            }
            if (steps[i].Kind is ToyStepKind.Assigned or ToyStepKind.Sought)
            {
                return -1;
            }
            if (steps[i].Kind == ToyStepKind.Polled && steps[i].Partition == steps[at].Partition)
            {
                return i;
            }
        }
        return -1;
    }

    private bool Hide(ToyStep lost) =>
        steps.RemoveAll(step => step.Kind == ToyStepKind.Polled && step.Record == lost.Record) > 0;

    /// <summary>A client that has done nothing yet polls the record.</summary>
    private bool Reveal(ToyStep record, int at)
    {
        const int Operation = -1;
        steps.InsertRange(
            at,
            [
                new ToyStep(ToyStepKind.Begun, Stranger) { Operation = Operation },
                record with { Kind = ToyStepKind.Polled, Client = Stranger, Operation = Operation },
            ]);
        return true;
    }

    private ToyStep? Pick(Predicate<ToyStep> isVictim)
    {
        var at = PickIndex(i => isVictim(steps[i]));
        return at < 0 ? null : steps[at];
    }

    /// <summary>The first victim from some place on, going around; -1 if there is none.</summary>
    private int PickIndex(Predicate<int> isVictim)
    {
        var start = random.Below(steps.Count);
        for (var i = 0; i < steps.Count; i++)
        {
            var at = (start + i) % steps.Count;
            if (isVictim(at))
            {
                return at;
            }
        }
        return -1;
    }
}
