using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Models.Transactions;
using Testbed.Node.Transactions;
using Testbed.Sim.Oracles;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Records the transactions of all clients, and compares what the clients were told with the committed logs.
/// </summary>
internal sealed class ExpectedTransactions(World world, TransactionSteps steps)
{
    private readonly List<ClientTransaction> _all = [];    // in the order in which they began
    private readonly SortedDictionary<long, short> _epochs = [];    // the highest used, by producer id
    private readonly Dictionary<ProducerStamp, TransactionalProducer> _owners = [];    // never enumerated

    public IReadOnlyList<ClientTransaction> All => _all;

    /// <summary>The transactions that need not be atomic; see <see cref="TransactionSteps.Torn"/>.</summary>
    public IEnumerable<ClientTransaction> Torn => steps.Torn.Select(torn =>
        _all.FindLast(one => one.Producer == torn.Producer && one.EventNumber < torn.EventNumber))
        .OfType<ClientTransaction>();    // careless producers record no transactions

    /// <summary>Returns the outcome of the record's transaction in the log; null if it is in none.</summary>
    public TxnFate? FateAt(TopicPartition partition, Offset offset) =>
        steps.Partitions.GetValueOrDefault(partition)?.RunAt(offset)?.Fate;

    /// <inheritdoc cref="CommittedTransactions.MayCountAs"/>
    public bool IsCommittedByRebuild(TopicPartition partition, Offset offset) =>
        steps.Partitions[partition].MayCountAs(offset, TxnFate.Committed);

    /// <summary>Call when a producer has begun a transaction.</summary>
    public ClientTransaction Begin(ClientContext client, TransactionalProducer producer)
    {
        var stamp = new ProducerStamp(producer.Identity.Id, producer.Identity.Epoch);
        if (!_owners.TryAdd(stamp, producer) && _owners[stamp] != producer)
        {
            Fail(new BrokenPromise("T8", $"two producers were given id and epoch {stamp}"), client.Node);
        }
        var newest = Math.Max(_epochs.GetValueOrDefault(stamp.Id.Value), stamp.Epoch);
        _epochs[stamp.Id.Value] = newest;
        _all.Add(new ClientTransaction(stamp, client.History.BeginTransaction(), world.EventCount)
        {
            IsOfZombie = stamp.Epoch < newest,
        });
        return _all[^1];
    }

    public void End(ClientContext client, ClientTransaction transaction, Outcome outcome)
    {
        transaction.Outcome = outcome;
        transaction.Operation.OnEnded(outcome, world.Now);
        if (outcome == Outcome.Ok && transaction.IsOfZombie)
        {
            var words =
                $"producer {transaction.Producer} committed a transaction that it began after its fencing";
            Fail(new BrokenPromise("T3", words), client.Node);
        }
    }

    /// <summary>Checks that each transaction has one outcome in all partitions. None may be open.</summary>
    public void Judge()
    {
        var torn = Torn.ToList();
        torn.ForEach(static transaction => transaction.Operation.OnTorn());
        foreach (var transaction in _all.Where(one => one.Stored.Count > 0 && !torn.Contains(one)))
        {
            var fate = transaction.Outcome switch
            {
                Outcome.Ok => TxnFate.Committed,
                Outcome.Failed => TxnFate.Aborted,
                _ => FateOf(transaction.Stored[0]),
            };
            foreach (var record in transaction.Stored.Where(record => FateOf(record) != fate))
            {
                var words = $"{transaction.Operation} (producer {transaction.Producer}) should be {fate}, "
                    + $"but offset {record.Offset} of {record.Partition} is {FateOf(record)}";
                Fail(new BrokenPromise("T5", words), NodeId.None);
            }
        }
    }

    private TxnFate? FateOf(TransactionalRecord record) => FateAt(record.Partition, record.Offset);

    private void Fail(BrokenPromise broken, NodeId node)
    {
        if (!world.Damage.IsAny)
        {
            world.Fail(broken, node);
        }
    }
}
