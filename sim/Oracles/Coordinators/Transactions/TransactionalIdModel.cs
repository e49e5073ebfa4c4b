using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Node.Transactions;
using Testbed.Wire;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Follows one transactional id during one term. Each record needs a cause, and each response must fit a
/// committed state that the id had while the request was open.
/// </summary>
internal sealed class TransactionalIdModel
{
    public const string Contract = "T12";
    public const string Timing = "T13";

    public const long CommitTimeoutMs = 5_000;

    private readonly List<TransactionCall> _open = [];

    // The timeout of the ongoing transaction. The two differ if the transaction began in an earlier term.
    private Instant _dueEarliest;
    private Instant _dueLatest;
    private Instant _timeoutsChecked;
    private Instant _expiryChecked;

    public TransactionalIdModel(CoordinatorTerm term, TransactionPartition host, string id, Instant began)
    {
        (Term, Host, Entry) = (term, host, host.Table.Find(id));
        _timeoutsChecked = _expiryChecked = term.Now;
        if (Entry is { Status: TransactionStatus.Ongoing, TimeoutMs: var timeoutMs, StartedMs: var startMs })
        {
            var earliestWallMs = term.Machine.WallMsMin - term.Now.MsSince(began) - 1;
            _dueEarliest =
                began.PlusMs(Math.Clamp(startMs + timeoutMs - term.Machine.WallMsMax, 0, timeoutMs));
            _dueLatest = term.Now.PlusMs(Math.Clamp(startMs + timeoutMs - earliestWallMs, 0, timeoutMs));
        }
    }

    public CoordinatorTerm Term { get; }

    public TransactionPartition Host { get; }

    public TransactionEntry? Entry { get; private set; }

    private bool IsExpired =>
        Entry?.Status is TransactionStatus.Empty or >= TransactionStatus.CompleteCommit
        && Term.WallMs - Entry.UpdatedMs >= Term.Setting("transactional.id.expiration.ms");

    /// <summary>Whether the next change may have to wait for a producer id from the controller.</summary>
    private bool NeedsId => Entry is null or { Producer.Epoch: >= TransactionContract.LastEpoch };

    public void OnRequest(TransactionCall call)
    {
        var abortMs = Term.Setting("transaction.abort.timed.out.transaction.cleanup.interval.ms");
        var expiryMs = Term.Setting("transaction.remove.expired.transaction.cleanup.interval.ms");
        var due = Instant.Min(_timeoutsChecked.PlusMs(abortMs), _expiryChecked.PlusMs(expiryMs));
        Term.Require(Timing, !Term.IsOverdue(due), "a periodic cleanup has not run");
        call.Arrival = (Term.Now, Term.Image.AppliedEnd, Term.CanCommit);
        if (call.Flaw(Term) is not ErrorCode.None and var flaw)
        {
            call.Answers.Add((flaw, null, Offset.Zero));
            return;
        }
        _open.Add(call);
        Consider(call);
    }

    public void OnResponse(TransactionCall call, IResponse response)
    {
        _open.Remove(call);
        var error = call.ErrorOf(response);
        if (error is ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable)
        {
            var isExplained = !Term.CanCommit || !call.Arrival.CouldCommit
                || Term.Image.AppliedEnd != call.Arrival.Metadata
                || Term.Now >= call.Arrival.Time.PlusMs(CommitTimeoutMs);
            Term.Require(Contract, isExplained, $"a working coordinator responds with {error}");
            return;
        }
        var fitting = call.Answers.FindAll(one =>
            error == (one.Error == ErrorCode.ProducerFenced ? call.Fenced : one.Error)
            && (error != ErrorCode.None || call.Describes(response, one.State)));
        if (fitting.Count == 0)
        {
            var right =
                call.Answers.Select(static it => $"{it.Error} in {LoadedStateIsLogged.Text(it.State)}");
            Term.Fail(Contract, $"the response with {error} fits none of [{string.Join("; ", right)}]");
        }
        var isProven = fitting.Exists(one => Term.IsCommitted(one.End));
        Term.Require(Contract, isProven, "the response rests on no committed record");
    }

    public void OnWrite(TransactionEntry? next)
    {
        var fresh = next is null ? ProducerStamp.None : TransactionContract.OwnerOf(next);
        var rules = new TransactionContract(Entry, Term.WallMs, fresh);
        var isAsked = false;
        foreach (var call in _open)
        {
            if (call.Rule(rules) is { Next: not null } verdict && AreSame(verdict.Next, next))
            {
                call.Answers.Add((verdict.Error, next, verdict.Error == ErrorCode.None ? Term.End : default));
                isAsked = true;
            }
        }
        if (!isAsked && !IsOwnStep(rules, next))
        {
            var (from, to) = (LoadedStateIsLogged.Text(Entry), LoadedStateIsLogged.Text(next));
            Term.Fail(next is null ? Timing : Contract, $"no request or timeout leads from {from} to {to}");
        }
        var loaded = next is null ? null : TransactionRecords.Read(TransactionRecords.Write(next));
        Term.Require(LoadedStateIsLogged.PromiseId, AreSame(next, loaded), "the record omits a field");
        if (next?.Status == TransactionStatus.Ongoing && Entry?.Status != TransactionStatus.Ongoing)
        {
            _dueEarliest = _dueLatest = Term.Now.PlusMs(next.TimeoutMs);
        }
        Entry = next;
        _open.ForEach(Consider);
    }

    public void OnCleanup(bool isOfTimeouts)
    {
        Term.Require(Timing, !Term.IsOver, "a former coordinator keeps its timers");
        (isOfTimeouts ? ref _timeoutsChecked : ref _expiryChecked) = Term.Now;
        var isLate = isOfTimeouts
            ? Entry?.Status == TransactionStatus.Ongoing && _dueLatest <= Term.Now && !NeedsId
            : IsExpired;
        Term.Require(Timing, !isLate || !Term.CanCommit, "the transaction or the id outlives its timeout");
    }

    private static bool AreSame(TransactionEntry? one, TransactionEntry? other) =>
        one is null || other is null
            ? one == other
            : one.Partitions.SequenceEqual(other.Partitions)
                && (one with { Partitions = other.Partitions }) == other;

    /// <summary>
    /// Whether the coordinator may write this record without a request. The leader of a partition on the
    /// same node adds the partition by a direct call.
    /// </summary>
    private bool IsOwnStep(TransactionContract rules, TransactionEntry? next) => (Entry?.Status, next) switch
    {
        (_, null) => IsExpired,
        (TransactionStatus.PrepareCommit or TransactionStatus.PrepareAbort, _) =>
            AreSame(rules.Completed(), next),
        (_, { Status: TransactionStatus.Ongoing }) =>
            AreSame(rules.Add(next.Producer, next.Partitions, isVersion2: true).Next, next),
        (TransactionStatus.Ongoing, _) => Term.Now >= _dueEarliest && AreSame(rules.TimedOut(), next),
        _ => false,
    };

    /// <summary>Notes the answer that the call may get in the current state without changing it.</summary>
    private void Consider(TransactionCall call)
    {
        var verdict = call.Rule(new TransactionContract(Entry, Term.WallMs, ProducerStamp.None));
        if (verdict.Next is null)
        {
            var end = verdict.Error == ErrorCode.ConcurrentTransactions ? Offset.Zero
                : verdict.IsRead ? Term.End
                : Term.End + 1;
            call.Answers.Add((verdict.Error, Entry, end));
        }
        else if (NeedsId)
        {
            call.Answers.Add((ErrorCode.CoordinatorLoadInProgress, Entry, Offset.Zero));
        }
    }
}
