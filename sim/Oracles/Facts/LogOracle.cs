using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Histories;
using Testbed.Node.Placement;
using Testbed.Node.Quorum;
using Testbed.Sim.Formats;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Tracks the state of every log on every node, and checks each log event against that state.
/// </summary>
internal sealed class LogOracle(LogIdentities identities) : IOracle
{
    private readonly Dictionary<(int Node, TopicPartition Partition), LogLedger> _logs = [];
    private readonly Dictionary<TopicPartition, EpochLedger> _epochs = [];

    private readonly ILogPromise[] _promises =
    [
        new OffsetsHaveNoGap(), new EpochsNeverGoBack(), new EpochNamesOneBatch(), new SyncedIsKept(),
        new TruncatedStaysTruncated(), new WrittenNeverGoesBack(), new DeletedStaysDeleted(),
        new DeletionStaysInLog(), new CleaningStaysInLog(),
    ];

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is ReplicaReplaced replaced)
        {
            identities.OnReplaced(replaced.Partition, node);
        }
        if (happened is ReplicaSetAside aside)
        {
            identities.OnReplaced(aside.Partition, node);
        }
        if (LogFacts.PartitionOf(happened) is not { } partition)
        {
            return;
        }
        if (happened is LogOpened)
        {
            ResetIfReplaced(world, world.Node(node), partition);
        }
        if (happened is CleanedSegmentWritten)
        {
            EpochsOf(partition).IsCompacted = true;    // also applies to nodes that open the log later
        }
        else if (happened is BatchAppended && world.Damage.IsAny)
        {
            // A damaged leader has a newer ledger than this follower.
            Of(node, partition).Epochs.IsCompacted |= EpochsOf(partition).IsCompacted;
        }
        if (Check(node, happened, world.Promises) is { } broken)
        {
            world.Fail(broken, node);
        }
    }

    /// <summary>Checks an event and then applies it. Returns the violation, or null.</summary>
    public BrokenPromise? Check(NodeId node, ITraceEvent happened) => Check(node, happened, tally: null);

    private BrokenPromise? Check(NodeId node, ITraceEvent happened, PromiseTally? tally)
    {
        if (LogFacts.PartitionOf(happened) is not { } partition)
        {
            return null;
        }
        var log = Of(node, partition);
        BrokenPromise? broken = null;
        foreach (var promise in _promises)
        {
            var isForeign = promise is EpochNamesOneBatch && partition.Topic == MetadataQuorum.Topic;
            if (isForeign || !promise.Concerns(happened))
            {
                continue;
            }
            tally?.Count(promise.Id);
            if (broken is null && promise.Judge(log, happened) is { } words)
            {
                broken = new BrokenPromise(promise.Id, $"{partition}: {words}");
            }
        }
        log.Add(happened);
        return broken;
    }

    /// <summary>Call when the node has acknowledged a new log start offset to a client.</summary>
    public void OnDeleted(NodeId node, TopicPartition partition, Offset begin) =>
        Of(node, partition).OnDeleted(begin);

    /// <summary>
    /// Discards the tracked state if the topic or replica was recreated, or if the node has a damaged disk.
    /// </summary>
    private void ResetIfReplaced(World world, SimNode node, TopicPartition partition)
    {
        var topicId = StoredLogLocation.TopicIdOf(node, partition);
        var epochs = EpochsOf(partition);
        if (epochs.TopicId != topicId || world.Damage.HasAnyOf(node))
        {
            epochs = new EpochLedger(topicId) { IsCompacted = epochs.IsCompacted };
            _epochs[partition] = epochs;
        }
        var identity = identities.Of(node, partition);
        if (Of(node.Id, partition).Identity != identity || world.Damage.HasAnyOf(node))
        {
            _logs[(node.Id.Value, partition)] = new LogLedger(epochs, identity);
        }
    }

    private EpochLedger EpochsOf(TopicPartition partition)
    {
        if (!_epochs.TryGetValue(partition, out var epochs))
        {
            epochs = new EpochLedger("");
            _epochs.Add(partition, epochs);
        }
        return epochs;
    }

    private LogLedger Of(NodeId node, TopicPartition partition)
    {
        if (!_logs.TryGetValue((node.Value, partition), out var log))
        {
            log = new LogLedger(EpochsOf(partition), "");
            _logs.Add((node.Value, partition), log);
        }
        return log;
    }
}

/// <summary>
/// A stateless check that is called for each trace event of a log, with the log's state before the event.
/// </summary>
internal interface ILogPromise
{
    /// <summary>The id in <see cref="PromiseCatalogue"/>.</summary>
    string Id { get; }

    /// <summary>Whether an event of this kind can break the promise.</summary>
    bool Concerns(ITraceEvent happened);

    /// <summary>Describes the violation, or returns null. The caller adds the partition name.</summary>
    string? Judge(LogLedger log, ITraceEvent happened);
}
