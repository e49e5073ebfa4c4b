using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Shares;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>Judges one admin request by the states that were committed while it ran.</summary>
internal sealed class ShareAdminChecks
{
    private readonly ShareBroker _broker;
    private readonly ShareStateLog _log;
    private readonly string _group;
    private readonly Func<bool> _keptMember;
    private readonly SortedDictionary<ShareKey, (int State, long? End)> _atStart = [];
    private readonly List<ShareKey> _initialized;

    public ShareAdminChecks(ShareBroker broker, ShareStateLog log, ShareGroupChecks groups, string id)
    {
        (_broker, _log, _group) = (broker, log, id);
        var group = groups.Find(broker, id);
        var members = group?.Members.Values.ToList() ?? [];
        _keptMember = () =>
            group == groups.Find(broker, id) && members.Exists(it => group!.Members.ContainsValue(it));
        _initialized = [.. group?.Partitions.Initialized.Select(it => KeyOf(it.Topic, it.Partition)) ?? []];
        foreach (var key in _initialized)
        {
            _atStart[key] = (log.Of(key).States.Count - 1, broker.Find(key)?.HighWatermark.Value);
        }
    }

    public void OnResponse(IRequest request, IResponse response)
    {
        switch (request, response)
        {
            case (AlterShareGroupOffsetsRequest { Topics: [{ Partitions: [var asked] }] },
                AlterShareGroupOffsetsResponse { Responses: [{ Partitions: [var told] } topic] })
                when told.ErrorCode == ErrorCode.None:
                Changed([KeyOf(topic.TopicId, asked.PartitionIndex)], it => it?.Start == asked.StartOffset);
                break;
            case (_, DeleteShareGroupOffsetsResponse { Responses: [{ ErrorCode: ErrorCode.None } topic] }):
                Changed(_initialized.FindAll(it => it.Topic == topic.TopicId), static it => it is null);
                break;
            case (_, DeleteGroupsResponse { Results: [{ ErrorCode: ErrorCode.None }] }):
                Changed(_initialized, static it => it is null);
                break;
            case (_, DescribeShareGroupOffsetsResponse { Groups: [var group] }):
                group.Topics.ForEach(topic =>
                    topic.Partitions.FindAll(static it => it.ErrorCode == ErrorCode.None)
                    .ForEach(it => Described(KeyOf(topic.TopicId, it.PartitionIndex), it)));
                break;
            default:
                break;
        }
    }

    private ShareKey KeyOf(Uuid topic, int partition) => new(_group, topic, partition);

    private IEnumerable<StoredShare?> Since(ShareKey key) =>
        _log.Of(key).States.Skip(_atStart.GetValueOrDefault(key).State);

    private void Changed(List<ShareKey> keys, Func<StoredShare?, bool> isWanted)
    {
        _broker.Require(
            SharePromises.Response, !_keptMember(), $"{_group} was changed although it has members");
        foreach (var key in keys.Where(it => _broker.Image.Topic(it.Topic) is not null))
        {
            _broker.Require(
                SharePromises.Response, Since(key).Any(isWanted), $"{key} lacks a confirmed change");
        }
    }

    /// <summary>With several brokers, a deposed coordinator or leader may have answered.</summary>
    private void Described(ShareKey key, DescribeShareGroupOffsetsResponsePartition told)
    {
        var isAlone = _broker.Oracles.NewestMetadata.Brokers.Count() == 1;
        var (low, high) = (_atStart.GetValueOrDefault(key).End, _broker.Find(key)?.HighWatermark.Value);
        var fits = isAlone
            ? Since(key).Any(it => HasStart(it) && (told.Lag < 0 || HasLag(it?.Start + it?.CompleteCount)))
            : _log.Of(key).States.Exists(HasStart);
        _broker.Require(
            SharePromises.Response, fits, $"{key} has not had start and lag {(told.StartOffset, told.Lag)}");

        bool HasStart(StoredShare? state) => (state?.Start ?? -1) == told.StartOffset;

        bool HasLag(long? done) => !(told.Lag < low - done || (told.Lag > 0 && told.Lag > high - done));
    }
}
