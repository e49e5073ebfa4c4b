using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>Sends a careless member's ShareFetch and ShareAcknowledge requests.</summary>
internal sealed class CarelessShareSession(ShareClient client, ClusterClient connections, string member)
{
    private readonly Prng _random = client.Random;
    private readonly string _group = client.Random.Chance(1, 5) ? client.Plan.IdleGroup : client.Plan.Group;
    private readonly Dictionary<NodeId, int> _epochs = [];
    private readonly List<(Uuid Topic, int Index, List<ShareFetchResponseAcquiredRecords> Ranges)> _held = [];

    public async EngineTask Step()
    {
        var any = client.Slips() ? client.OneOf(-1, 9) : _random.Below(3) / 2;
        var (topic, index, ranges) = _held.Count > 0 && !client.Slips()
            ? _held[0]
            : (client.IdOf(client.AnyTopic()), any, []);
        _held.RemoveAll(it => it.Ranges == ranges && !client.Slips());
        var leader = client.Image.Topic(topic)?.Partitions.ElementAtOrDefault(index)?.Leader;
        var broker = leader is { } known && !client.Slips() ? known : client.AnyBroker();
        if (!connections.Metadata.TryAddress(broker, out _))
        {
            await connections.Refresh(connections.Shard.Now.PlusMs(ShareClient.TimeoutMs));
        }

        var version = client.OneOf<short>(1, 2, 2);
        var request = NewRequest(_epochs.GetValueOrDefault(broker), version, topic, index, ranges);
        var terms = new RequestOptions(ShareClient.TimeoutMs, version, version);
        _epochs[broker] = int.Max(0, request.ShareSessionEpoch + 1);
        if (client.Slips())
        {
            // The session's next request overtakes this one, or arrives while it waits.
            _ = connections.Send<ShareFetchResponse>(broker, request, terms, ConnectionLane.LongPoll);
        }
        else if (await Send(broker, request, terms, ranges.Count > 0 ? _random.Chance(1, 2) : client.Slips())
            is not (ErrorCode.None or ErrorCode.UnknownTopicId))
        {
            _epochs[broker] = client.OneOf(0, 0, int.Max(0, request.ShareSessionEpoch));
        }
    }

    private async EngineTask<ErrorCode?> Send(
        NodeId broker, ShareFetchRequest request, RequestOptions terms, bool onlyAcknowledges)
    {
        if (onlyAcknowledges)
        {
            var outcome = await connections.Send<ShareAcknowledgeResponse>(broker, Reduced(request), terms);
            return outcome.Response?.ErrorCode;
        }

        var response = (await connections.Send<ShareFetchResponse>(broker, request, terms)).Response;
        _held.AddRange(
            from topic in response?.Responses ?? []
            from it in topic.Partitions
            where it.AcquiredRecords.Count > 0 && !client.Slips()
            select (topic.TopicId, it.PartitionIndex, it.AcquiredRecords));
        return response?.ErrorCode;
    }

    private ShareFetchRequest NewRequest(
        int epoch, short version, Uuid topic, int index, List<ShareFetchResponseAcquiredRecords> ranges)
    {
        var renews = version > 1 && ranges.Count > 0 && _random.Chance(1, 5);
        var scale = renews && !client.Slips() ? 0 : 1;    // a renewal must not ask for records
        var batches = client.Slips() ? [Batch(_random.Below(50), _random.Below(60), renews)]
            : epoch == 0 ? []
            : ranges.ConvertAll(it => Batch(it.FirstOffset, it.LastOffset, renews));
        var partition = new ShareFetchRequestFetchPartition
        {
            PartitionIndex = index,
            AcknowledgementBatches = client.Slips(2) ? [.. batches, .. batches] : batches,
        };
        return new ShareFetchRequest
        {
            GroupId = client.Slips(3) ? client.OneOf(null, "", client.PlainGroup) : _group,
            MemberId = client.Slips(3) ? client.OneOf(null, "", new string('m', 40)) : member,
            ShareSessionEpoch = client.Slips() ? client.OneOf(0, -1, -1, -2, epoch - 1, epoch + 1) : epoch,
            MaxWaitMs = scale * client.OneOf(0, 50, 300),
            MinBytes = scale * client.OneOf(0, 1, 1, 1, 300),
            MaxBytes = scale * client.OneOf(1, 300, int.MaxValue),
            MaxRecords = scale * (client.Slips() ? client.OneOf(-1, 0, int.MaxValue) : 1 + _random.Below(12)),
            BatchSize = _random.Below(8),
            ShareAcquireMode = (sbyte)(client.Slips(3) ? 2 : _random.Below(2)),
            IsRenewAck = renews,
            Topics = client.Slips() ? [] : [new() { TopicId = topic, Partitions = [partition] }],
            ForgottenTopicsData = client.Slips()
                ? [new() { TopicId = client.IdOf(client.AnyTopic()), Partitions = [_random.Below(2)] }]
                : [],
        };
    }

    private ShareFetchRequestAcknowledgementBatch Batch(long first, long last, bool renews)
    {
        (first, last) = client.Slips() ? (first - _random.Below(3), last + _random.Below(3)) : (first, last);
        var count = client.Slips(2) ? _random.Below(3) : client.OneOf(1, (int)long.Max(1, last - first + 1));
        var types = Enumerable.Range(0, count).Select(_ => client.Slips(8) ? client.OneOf<sbyte>(-1, 4, 5)
            : renews ? client.OneOf<sbyte>(1, 4, 4)
            : client.OneOf<sbyte>(0, 1, 1, 1, 2, 2, 2, 3));
        return new() { FirstOffset = first, LastOffset = last, AcknowledgeTypes = [.. types] };
    }

    private static ShareAcknowledgeRequest Reduced(ShareFetchRequest fetch) => new()
    {
        GroupId = fetch.GroupId,
        MemberId = fetch.MemberId,
        ShareSessionEpoch = fetch.ShareSessionEpoch,
        IsRenewAck = fetch.IsRenewAck,
        Topics = fetch.Topics.ConvertAll<ShareAcknowledgeRequestAcknowledgeTopic>(
            static it => new() { TopicId = it.TopicId, Partitions = it.Partitions.ConvertAll(Reduced) }),
    };

    private static ShareAcknowledgeRequestAcknowledgePartition Reduced(ShareFetchRequestFetchPartition one) =>
        new()
        {
            PartitionIndex = one.PartitionIndex,
            AcknowledgementBatches = one.AcknowledgementBatches.ConvertAll(
                static it => new ShareAcknowledgeRequestAcknowledgementBatch
                {
                    FirstOffset = it.FirstOffset,
                    LastOffset = it.LastOffset,
                    AcknowledgeTypes = it.AcknowledgeTypes,
                }),
        };
}
