using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Fetches in one version from one broker for a while, mostly in a fetch session (KIP-227). It seeks, adds
/// and forgets partitions at random, abandons sessions, and sometimes sends a wrong session epoch.
/// </summary>
internal sealed class RawFetcher(RawTopic topic)
{
    private const short FirstVersionWithSessions = 7;
    private const int WaitMsMax = 400;

    private readonly SortedDictionary<int, RawPosition> _positions = [];    // what the session must contain
    private NodeId _broker;
    private short _version;
    private int _sessionId;
    private int _epoch;

    public async EngineTask Fetch()
    {
        var random = topic.Random;
        var request = _sessionId == 0 || random.Chance(1, 10) ? Full() : Incremental();
        var isWrong = request.SessionEpoch > 1 && random.Chance(1, 20);
        request.SessionEpoch += isWrong ? topic.Any([-1, 1]) : 0;
        request.MaxWaitMs = random.Chance(1, 4) ? 0 : random.Below(WaitMsMax);
        request.MinBytes = topic.Any([0, 1, 1, random.Below(2_000)]);
        request.MaxBytes = topic.Any([0, random.Below(2_000), int.MaxValue, int.MaxValue]);
        request.IsolationLevel = (sbyte)random.Below(2);
        var check = new RawFetchCheck(topic, _broker, request, _positions);
        var isMixed = !isWrong && request.SessionEpoch > 0 && _version >= 12 && random.Chance(1, 20);
        var version = isMixed ? OtherNaming(_version) : _version;
        var response = await topic.Send<FetchResponse>(_broker, request, version);
        var expected = (isWrong, isMixed) switch
        {
            (true, _) => ErrorCode.InvalidFetchSessionEpoch,
            (_, true) => ErrorCode.FetchSessionTopicIdError,
            _ => ErrorCode.None,
        };
        var isLost = request.SessionEpoch > 0 && response?.ErrorCode == ErrorCode.FetchSessionIdNotFound;
        if (response is not null && response.ErrorCode != expected && !isLost)
        {
            topic.Fail($"broker {_broker} answers a fetch with {response.ErrorCode} instead of {expected}");
        }
        (_sessionId, _epoch) = (0, request.SessionEpoch + 1);
        if (response is { ErrorCode: ErrorCode.None })
        {
            check.Judge(response);
            _sessionId = response.SessionId;
        }
    }

    /// <summary>Reads a partition from the leader, and returns the next offset.</summary>
    public async EngineTask<long> ReadFrom(RawLog log, long offset)
    {
        var (broker, index) = (topic.BrokerFor(log), log.Partition.Partition);
        var position = new RawPosition(
            log, new() { Partition = index, FetchOffset = offset, PartitionMaxBytes = int.MaxValue });
        var request = RequestFor([position]);
        var check = new RawFetchCheck(topic, broker, request, new() { [index] = position });
        if (await topic.Send<FetchResponse>(broker, request, topic.Version(ApiKey.Fetch))
            is { ErrorCode: ErrorCode.None } response)
        {
            check.Judge(response);
        }
        return position.Next;
    }

    /// <summary>A session names its topics by id from version 13 on, and must not change that.</summary>
    private static short OtherNaming(short version) => (short)(version == 12 ? 13 : 12);

    private FetchRequest Full()
    {
        var closed = topic.Random.Chance(1, 2) ? _sessionId : 0;
        _broker = closed == 0 ? topic.BrokerFor(topic.Any(topic.Logs)) : _broker;
        _version = topic.Version(ApiKey.Fetch);
        _positions.Clear();
        var request = RequestFor(topic.Logs.Where(IsWanted).Select(Move));
        request.SessionId = closed;
        request.SessionEpoch = _version >= FirstVersionWithSessions && topic.Random.Chance(7, 8) ? 0 : -1;
        return request;
    }

    private FetchRequest Incremental()
    {
        topic.Shard.Trace.Mark("client.raw-session-used");
        var request =
            RequestFor(topic.Logs.Where(log => IsWanted(log) && topic.Random.Chance(1, 2)).Select(Move));
        (request.SessionId, request.SessionEpoch) = (_sessionId, _epoch);
        if (topic.Random.Chance(1, 6))
        {
            var index = topic.Random.Below(topic.Logs.Count);
            _positions.Remove(index);
            request.ForgottenTopicsData =
                [new() { Topic = topic.Name, TopicId = topic.Id, Partitions = [index] }];
        }
        return request;
    }

    private bool IsWanted(RawLog log) =>
        topic.Leadership(_broker, log) is not null || topic.Random.Chance(1, 3);

    private RawPosition Move(RawLog log)
    {
        var (random, index) = (topic.Random, log.Partition.Partition);
        var earlier = _positions.GetValueOrDefault(index);
        var offset = random.Below(16) switch
        {
            0 => topic.Any([-1, RawPosition.BeyondEnd]),
            < 6 => log.CommittedEnd - random.Below(1 << random.Below(10)),
            < 10 => log.CommittedEnd,
            _ => earlier?.Next ?? log.CommittedEnd,
        };
        var asked = new FetchRequestPartition
        {
            Partition = index,
            CurrentLeaderEpoch = _version < 9 || random.Chance(1, 2) ? -1 : AnyEpoch(log),
            FetchOffset = offset,
            PartitionMaxBytes = random.Below(1 << random.Below(16)),
            LastFetchedEpoch = _version < 12 ? -1 : log.Records.GetValueOrDefault(offset - 1)?.Epoch ?? -1,
        };
        return _positions[index] =
            new RawPosition(log, asked) { HighWatermark = earlier?.HighWatermark ?? -1 };
    }

    /// <summary>A session keeps the epoch, which the next election then makes stale.</summary>
    private int AnyEpoch(RawLog log) =>
        (topic.Leadership(_broker, log)?.View.Epoch.Value ?? 0)
        + (topic.Random.Chance(1, 8) ? topic.Any([-1, 1]) : 0);

    private FetchRequest RequestFor(IEnumerable<RawPosition> positions)
    {
        var asked = positions.Select(static position => position.Asked).ToList();
        return new() { Topics = asked is []
            ? []
            : [new() { Topic = topic.Name, TopicId = topic.Id, Partitions = asked }] };
    }
}

/// <summary>One partition of a raw fetch or of its session.</summary>
internal sealed record RawPosition(RawLog Log, FetchRequestPartition Asked)
{
    public const long BeyondEnd = long.MaxValue - 1;

    /// <summary>The offset after the last fetched record.</summary>
    public long Next { get; set; } = Asked.FetchOffset;

    /// <summary>As last told. A response in a session leaves out a partition that has not changed.</summary>
    public long HighWatermark { get; set; } = -1;
}
