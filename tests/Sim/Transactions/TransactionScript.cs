using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Models.Transactions;
using Xunit;

namespace Testbed.Tests.Sim.Transactions;

/// <summary>
/// Feeds a hand-written run to a trace. Commas separate the facts, and the offset of a batch or marker is
/// the index of its fact. A partition is a letter.
/// <code>
/// Ongoing 3 ab     a record with its status, epoch and partitions
/// data 3 a         a data batch; commit and abort are markers
/// gone a           the topic is deleted
/// expire           a tombstone
/// </code>
/// Options follow a fact: v=2 (version, default 0), pid=8 (default 7), next=8, previous=7, id=u (default t).
/// </summary>
internal sealed class TransactionScript
{
    private long _index;

    public TransactionTrace Trace { get; } = new();

    public static TopicPartition Partition(char name) => new($"{name}", 0);

    /// <summary>Returns the violation of the last fact. The facts before it must be legal.</summary>
    public BrokenPromise? Run(string facts)
    {
        BrokenPromise? wrong = null;
        foreach (var fact in facts.Split(", "))
        {
            Assert.Null(wrong);
            wrong = Feed(fact.Split(' '), new Offset(_index++));
        }
        return wrong;
    }

    private BrokenPromise? Feed(string[] words, Offset offset)
    {
        string? Option(string name) =>
            words.FirstOrDefault(word => word.StartsWith($"{name}="))?[(name.Length + 1)..];
        ProducerId Id(string name, string otherwise) => new(long.Parse(Option(name) ?? otherwise));

        var (id, producer) = (Option("id") ?? "t", Id("pid", "7"));
        switch (words.Where(static word => !word.Contains('=')).ToArray())
        {
            case ["expire"]:
                return Trace.OnState(id, null);
            case ["gone", var name]:
                Trace.OnPartitionDeleted(Partition(name[0]));
                return null;
            case ["data", var epoch, var name]:
                return Trace.OnData(Partition(name[0]), producer, short.Parse(epoch), offset);
            case ["commit" or "abort", var epoch, var name]:
                var isCommit = words[0] == "commit";
                return Trace.OnMarker(Partition(name[0]), producer, short.Parse(epoch), isCommit, offset);
            case var plain:
                var status = Enum.Parse<ModelTxnStatus>(plain[0]);
                var record = new ModelTxnRecord(producer, short.Parse(plain[1]), status)
                {
                    Partitions = [.. string.Concat(plain[2..]).Select(Partition)],
                    ClientTransactionVersion = short.Parse(Option("v") ?? "0"),
                    NextProducerId = Id("next", "-1"),
                    PreviousProducerId = Id("previous", "-1"),
                };
                return Trace.OnState(id, record);
        }
    }
}
