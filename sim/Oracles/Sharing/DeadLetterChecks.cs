using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Node.Shares;
using Testbed.Wire.Records;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Reads the dead-letter topic from its files as records are committed. Checks that each letter has a failed
/// record, and that no failed record ends without its letter.
/// </summary>
internal sealed class DeadLetterChecks
{
    private const string Promise = SharePromises.DeadLetter;

    private readonly List<(DeadLetterLedger Ledger, ShareHistory History)> _leaders = [];
    private readonly HashSet<(Uuid Topic, int Index, Offset Base, int Epoch)> _readBatches = [];

    public void Add(DeadLetterLedger ledger, ShareHistory history) => _leaders.Add((ledger, history));

    /// <param name="broker">The share coordinator.</param>
    /// <param name="writers">The leaders that can have sent the write.</param>
    /// <param name="stored">The committed state.</param>
    /// <param name="change">The write.</param>
    public static void OnStateWritten(
        ShareBroker broker, List<LockLedger> writers, StoredShare stored, StoredShare change)
    {
        var letters = writers[^1].Letters;
        foreach (var offset in change.Records.Keys.Where(change.IsArchiving))
        {
            var isAllowed = writers.Exists(it => it.Letters.Find(offset) is not null);
            broker.Require(Promise, isAllowed, $"{Named(offset)} waits for a dead letter without a reason");
        }
        foreach (var offset in letters.Owed.Where(it => change.IsComplete(it) && !stored.IsComplete(it)))
        {
            var isSettled = writers.Exists(it => it.HasSettled(offset));
            broker.Require(Promise, isSettled, $"{Named(offset)} ends without a committed dead letter");
        }

        string Named(long offset) => $"group {letters.Group}: offset {offset} of {letters.Source}";
    }

    public void OnCommitted(ShareBroker broker, HighWatermarkMoved moved)
    {
        if (broker.FilesOf(moved.Partition) is not { } files)
        {
            return;
        }
        var (topic, index) = (files.Partition.TopicId, moved.Partition.Partition);
        foreach (var batch in files.Batches().Where(it => it.End <= moved.HighWatermark))
        {
            if (!_readBatches.Add((topic, index, batch.Base, batch.Header.Epoch)))
            {
                continue;
            }
            var records = batch.Read();
            while (records.TryRead(out var record))
            {
                Check(broker, record);
            }
        }
    }

    private void Check(ShareBroker broker, in RecordView record)
    {
        var (headers, offset) = ("", -1L);
        foreach (var header in record.Headers)
        {
            var name = Encoding.UTF8.GetString(header.Key);
            var text = Encoding.UTF8.GetString(header.Value.Bytes);
            headers += $"{name}={text} ";
            offset = name == "__dlq.errors.offset" ? long.Parse(text, CultureInfo.InvariantCulture) : offset;
        }
        var (key, value) = (record.Key.ToArray(), record.Value.ToArray());
        var writers = _leaders.FindAll(
            it => it.Ledger.Find(offset) is { } letter && HeadersOf(it.Ledger, letter) == headers);
        var problem = writers.Count == 0 ? "belongs to no failed record"
            : !writers.Exists(it => it.History.States.Exists(state => state?.IsArchiving(offset) == true))
                ? "is written before its record's state is committed"
            : !writers.Exists(it => it.Ledger.MayHave(offset, key, value)) ? "has a wrong key or value"
            : null;
        broker.Require(Promise, problem is null, $"the dead letter with {headers}{problem}");
        writers.ForEach(it => it.Ledger.OnCommitted(offset));
    }

    private static string HeadersOf(DeadLetterLedger ledger, DeadLetter letter) =>
        $"__dlq.errors.topic={ledger.Source.Topic} __dlq.errors.partition={ledger.Source.Partition} "
        + $"__dlq.errors.offset={letter.Offset} __dlq.errors.group={ledger.Group} "
        + $"__dlq.errors.delivery.count={letter.DeliveryCount} __dlq.errors.message=Offset "
        + (letter.IsRejected ? "rejected by client. " : "delivery count exceeded the threshold. ");
}
