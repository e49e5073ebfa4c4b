using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Transactions;
using Testbed.Wire;
using static Testbed.Node.Transactions.TransactionStatus;

namespace Testbed.Sim.Oracles;

/// <summary>
/// The response and the next state for each request of a producer, as tables. It uses no rule of the engine.
/// </summary>
/// <param name="entry">The state before the request; null for an unknown transactional id.</param>
/// <param name="wallMs">The coordinator's wall clock.</param>
/// <param name="fresh">The producer id and epoch that the coordinator picks if it needs a new id.</param>
internal sealed class TransactionContract(TransactionEntry? entry, long wallMs, ProducerStamp fresh)
{
    public const short LastEpoch = short.MaxValue - 1;

    private enum Role
    {
        /// <summary>The request names no producer id.</summary>
        New,
        Current,

        /// <summary>The owner of the id, which has missed the last bump of its epoch.</summary>
        Behind,
        Fenced,
        Foreign,
    }

    private TransactionEntry Entry => entry!;

    public TransactionVerdict Init(ProducerStamp sender, int timeoutMs) =>
        (RoleOf(sender), entry?.Status) switch
        {
            (_, null) => To(Issued(fresh, sender, timeoutMs)),
            (Role.Fenced or Role.Foreign, _) => new(ErrorCode.ProducerFenced),
            (_, PrepareCommit or PrepareAbort) => new(ErrorCode.ConcurrentTransactions),
            (_, Ongoing) => new(ErrorCode.ConcurrentTransactions, TimedOut() with { Previous = sender }),
            (Role.Behind, Empty) => new(ErrorCode.None),
            _ when Entry.Producer.Epoch >= LastEpoch => To(Issued(new(fresh.Id, 0), sender, timeoutMs)),
            _ => To(Issued(Next(Entry.Producer), sender, timeoutMs)),
        };

    public TransactionVerdict Add(
        ProducerStamp sender, IReadOnlyList<TopicPartition> added, bool isVersion2) =>
        (RoleOf(sender), entry?.Status) switch
        {
            (not Role.Current, _) => Refusal(sender),
            (_, PrepareCommit or PrepareAbort) => new(ErrorCode.ConcurrentTransactions),
            (_, Ongoing) when added.All(Entry.Partitions.Contains) => new(ErrorCode.None),
            _ => To(In(Ongoing) with
            {
                Previous = ProducerStamp.None,
                Partitions = [.. Entry.Partitions, .. added],
                IsVersion2 = isVersion2,
            }),
        };

    public TransactionVerdict Verify(ProducerStamp sender, TopicPartition partition) =>
        (RoleOf(sender), entry?.Status) switch
        {
            (not Role.Current, _) => Refusal(sender),
            (_, PrepareCommit or PrepareAbort) => new(ErrorCode.ConcurrentTransactions),
            (_, Ongoing) when Entry.Partitions.Contains(partition) => new(ErrorCode.None) { IsRead = true },
            _ => new(ErrorCode.TransactionAbortable),
        };

    public TransactionVerdict EndVersion1(ProducerStamp sender, bool commits) =>
        (RoleOf(sender), entry?.Status, commits) switch
        {
            (not Role.Current, _, _) => Refusal(sender),
            (_, Ongoing, _) => To(In(commits ? PrepareCommit : PrepareAbort) with { IsVersion2 = false }),
            (_, PrepareCommit or CompleteCommit, true) => new(ErrorCode.None),
            (_, PrepareAbort or CompleteAbort, false) => new(ErrorCode.None),
            _ => new(ErrorCode.InvalidTxnState),
        };

    public TransactionVerdict EndVersion2(ProducerStamp sender, bool commits) =>
        (RoleOf(sender), entry?.Status, commits) switch
        {
            (Role.Behind, PrepareCommit or CompleteCommit, _) when Entry.IsVersion2 =>
                new(commits ? ErrorCode.None : ErrorCode.InvalidTxnState),
            (Role.Behind, PrepareAbort or CompleteAbort, false) when Entry.IsVersion2 => new(ErrorCode.None),
            (not Role.Current, _, _) => Refusal(sender),
            (_, not Ongoing, true) => new(ErrorCode.InvalidTxnState),
            (_, PrepareCommit or PrepareAbort, _) => new(ErrorCode.ConcurrentTransactions),
            _ => To(Bumped(commits ? PrepareCommit : PrepareAbort) with { IsVersion2 = true }),
        };

    public TransactionEntry TimedOut() => Bumped(PrepareAbort);

    public TransactionEntry Completed() => Entry with
    {
        Status = Entry.Status == PrepareCommit ? CompleteCommit : CompleteAbort,
        Producer = OwnerOf(Entry),
        NextProducerId = ProducerId.None,
        Partitions = [],
        UpdatedMs = wallMs,
    };

    /// <summary>Returns the producer id and epoch that may begin the next transaction.</summary>
    public static ProducerStamp OwnerOf(TransactionEntry entry) =>
        entry.Producer.Epoch > LastEpoch ? new ProducerStamp(entry.NextProducerId, 0) : entry.Producer;

    private static ProducerStamp Next(ProducerStamp stamp) => new(stamp.Id, (short)(stamp.Epoch + 1));

    private static TransactionVerdict To(TransactionEntry next) => new(ErrorCode.None, next);

    private Role RoleOf(ProducerStamp sender) =>
        sender.Id.Value < 0 ? Role.New
        : entry is null ? Role.Foreign
        : sender == OwnerOf(entry) ? Role.Current
        : sender == entry.Previous ? Role.Behind
        : sender.Id == entry.Producer.Id || sender.Id == entry.Previous.Id ? Role.Fenced
        : Role.Foreign;

    private TransactionVerdict Refusal(ProducerStamp sender) => new(RoleOf(sender) is Role.New or Role.Foreign
        ? ErrorCode.InvalidProducerIdMapping
        : ErrorCode.ProducerFenced);

    private TransactionEntry Issued(ProducerStamp producer, ProducerStamp sender, int timeoutMs) =>
        new() { Producer = producer, Previous = sender, TimeoutMs = timeoutMs, UpdatedMs = wallMs };

    private TransactionEntry In(TransactionStatus status) => Entry with
    {
        Status = status,
        StartedMs = Entry.Status == Ongoing ? Entry.StartedMs : wallMs,
        UpdatedMs = wallMs,
    };

    private TransactionEntry Bumped(TransactionStatus status) => In(status) with
    {
        Producer = Next(Entry.Producer),
        Previous = Entry.Producer,
        NextProducerId = Entry.Producer.Epoch >= LastEpoch ? fresh.Id : ProducerId.None,
    };
}

/// <summary>The right answer to a request, and the record to write; null if nothing changes.</summary>
internal readonly record struct TransactionVerdict(ErrorCode Error, TransactionEntry? Next = null)
{
    /// <summary>True if the coordinator need not prove its leadership by committing a record.</summary>
    public bool IsRead { get; init; }
}
