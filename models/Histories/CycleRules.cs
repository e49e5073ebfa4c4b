using System.Collections.Generic;
using System.Globalization;
using System.Text;

namespace Testbed.Models.Histories;

/// <summary>
/// Finds dependency cycles between transactions, like Jepsen's checker Elle. A write-read edge leads from a
/// record's writer to a transaction that polled the record. A write-write edge leads to the next writer of
/// the same partition. A cycle of only write-read edges is a violation. It implies a poll of an uncommitted
/// record, which <see cref="HistoryJudge"/> also reports as precommitted-read, but the cycle shows all
/// transactions involved. Kafka allows cycles that need write-write edges, which Elle calls G0 (only such
/// edges) and G1c (both kinds). There are no read-write edges, because a poll may stop at any offset. A
/// transaction that did not poll a record therefore need not precede the record's writer.
/// </summary>
internal sealed class CycleRules(
    ClientHistory history, List<VersionOrder> orders, Findings broken, Findings allowed)
{
    public void Judge()
    {
        if (history.Transactions.Count == 0)
        {
            return;
        }
        var reads = Reads();
        var writes = Writes();
        Tell("cycle", reads, DependencyKind.WriteRead, broken);
        Tell("G0", writes, DependencyKind.WriteWrite, allowed);
        Tell("G1c", [.. writes, .. reads], DependencyKind.WriteRead, allowed);
    }

    private List<Dependency> Reads()
    {
        var reads = new List<Dependency>();
        foreach (var polled in history.Events)
        {
            if (polled is { IsPoll: true, Operation: { } poll, Record: { Sender: { } sender } record })
            {
                Add(reads, sender, poll, DependencyKind.WriteRead, record);
            }
        }
        return reads;
    }

    /// <summary>
    /// Returns an edge from each transaction to the next one that wrote to the same partition.
    /// </summary>
    private List<Dependency> Writes()
    {
        var writes = new List<Dependency>();
        foreach (var order in orders)
        {
            HistoryRecord? before = null;
            foreach (var position in order.Positions)
            {
                if (position.Record.Sender is { IsTransaction: true } sender)
                {
                    if (before is not null)
                    {
                        Add(writes, before.Sender!, sender, DependencyKind.WriteWrite, before);
                    }
                    before = position.Record;
                }
            }
        }
        return writes;
    }

    private static void Add(
        List<Dependency> all,
        HistoryOperation from,
        HistoryOperation to,
        DependencyKind kind,
        HistoryRecord record)
    {
        if (from.IsTransaction && to.IsTransaction && from != to)
        {
            all.Add(new Dependency(from.Transaction, to.Transaction, kind, record));
        }
    }

    private void Tell(string id, List<Dependency> dependencies, DependencyKind kind, Findings findings)
    {
        var graph = new DependencyGraph(history.Transactions.Count, dependencies);
        if (graph.FindCycle(kind) is not { } cycle)
        {
            return;
        }
        var words = new StringBuilder();
        foreach (var step in cycle)
        {
            var link = step.Kind == DependencyKind.WriteRead ? "which was polled by" : "before a record of";
            words.Append(words.Length == 0 ? "" : "; ")
                .Append(CultureInfo.InvariantCulture, $"{history.Transactions[step.From]} sent ")
                .Append(CultureInfo.InvariantCulture, $"{step.Record}, {link} ")
                .Append(history.Transactions[step.To]);
        }
        findings.Add(id, words.ToString());
    }
}
