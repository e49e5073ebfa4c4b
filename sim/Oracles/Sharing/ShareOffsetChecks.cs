using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Node.Groups;
using Testbed.Node.Shares;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Judges one DescribeShareGroupOffsets request. Each row must show a state that a share coordinator has
/// reported during the request, and a lag that follows from that state.
/// </summary>
internal sealed class ShareOffsetChecks
{
    private const string Promise = SharePromises.Response;

    private readonly ShareBroker _broker;
    private readonly ShareStateLog _log;
    private readonly ICollection<ShareBroker> _brokers;
    private readonly List<Row> _rows;

    public ShareOffsetChecks(
        ShareBroker broker,
        ICollection<ShareBroker> brokers,
        ShareStateLog log,
        (DescribeShareGroupOffsetsRequestGroup Asked, ShareGroup? Live) described)
    {
        _broker = broker;
        _brokers = brokers;
        _log = log;
        var asked = described.Asked.Topics?.SelectMany(
                static it => it.Partitions.Distinct(),
                static (it, index) => new TopicPartition(it.TopicName, index))
            ?? (from at in described.Live?.Partitions.Initialized ?? []
                let topic = broker.Image.Topic(at.Topic)
                where topic is not null
                select new TopicPartition(topic.Name, at.Partition));
        _rows = [.. asked.Select(it => RowOf(described.Asked.GroupId, it))];
    }

    public void OnResponse(DescribeShareGroupOffsetsResponseGroup told)
    {
        if (CoordinatorTerm.IsUnavailable(told.ErrorCode))
        {
            return;
        }
        var parts = told.Topics.SelectMany(static it => it.Partitions, static (topic, part) => (topic, part))
            .ToList();
        _broker.Same(
            Promise,
            "the described partitions",
            string.Concat(_rows.Select(static it => (it.Name, it.Key.Topic))),
            string.Concat(parts.Select(static it =>
                (new TopicPartition(it.topic.TopicName, it.part.PartitionIndex), it.topic.TopicId))));
        foreach (var (row, (_, part)) in _rows.Zip(parts)
            .Where(static it => it.Second.part.ErrorCode == ErrorCode.None))
        {
            var reported = row.MayHaveState ? _log.Of(row.Key).Summaries.Skip(row.SummaryCount) : [null];
            _broker.Require(
                Promise,
                reported.Any(it => Shows(part, row, it)),
                $"{row.Key} has not had start and lag {(part.StartOffset, part.Lag)} during the request");
        }
    }

    private Row RowOf(string group, TopicPartition name)
    {
        var topic = _broker.Image.Topic(name.Topic);
        var key = new ShareKey(group, topic?.Id ?? Uuid.Zero, name.Partition);
        var mayHaveState = name.Partition >= 0 && name.Partition < topic?.Partitions.Count
            && _broker.Image.Topic(ShareCoordinator.Topic) is not null;
        return new(name, key, mayHaveState, _log.Of(key).Summaries.Count, LeaderOf(key));
    }

    /// <summary>Returns null unless the leader agrees with this broker on the leader epoch.</summary>
    private (ShareBroker Broker, LeaderEpoch Epoch, long End)? LeaderOf(ShareKey key)
    {
        var known = _broker.Image.Topic(key.Topic)?.Partitions.ElementAtOrDefault(key.Partition);
        return _brokers.FirstOrDefault(it => it.Id == known?.Leader && it.IsAlive) is { } leader
            && leader.Find(key) is { IsLeader: true } led && led.Epoch == known!.LeaderEpoch
            ? (leader, led.Epoch, led.HighWatermark.Value)
            : null;
    }

    private bool Shows(DescribeShareGroupOffsetsResponsePartition told, Row row, StoredShare? state)
    {
        if (state is not { Start: >= 0 })
        {
            return told is { StartOffset: -1, Lag: -1 };
        }
        if ((told.StartOffset, told.LeaderEpoch) != (state.Start, state.LeaderEpoch)
            || !_log.Of(row.Key).States.Exists(it => it?.Start == state.Start))
        {
            return false;
        }
        if (row.Leader is not { } first || LeaderOf(row.Key) is not { } last
            || first with { End = last.End } != last)
        {
            return true;    // any leader in between may have reported its end
        }
        if (told.Lag == -1)
        {
            return state.CompleteCount < 0 || first.Broker != _broker;
        }
        var done = state.Start + state.CompleteCount;
        return told.Lag >= long.Max(0, first.End - done) && told.Lag <= long.Max(0, last.End - done);
    }

    private sealed record Row(
        TopicPartition Name,
        ShareKey Key,
        bool MayHaveState,
        int SummaryCount,
        (ShareBroker Broker, LeaderEpoch Epoch, long End)? Leader);
}
