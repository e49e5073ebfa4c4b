using System;
using System.Linq;
using Testbed.Client;
using EngineIsolation = Testbed.Client.IsolationLevel;
using EngineProtocol = Testbed.Client.GroupProtocol;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>A consumer's settings with the defaults of librdkafka.</summary>
internal sealed class RdKafkaConsumerSettings
{
    private static readonly IAssignor[] Assignors =
        [new ClientRangeAssignor(), new RoundRobinAssignor(), new CooperativeStickyAssignor()];

    private static readonly string[] ClassicOnly =
    [
        "session.timeout.ms", "heartbeat.interval.ms", "partition.assignment.strategy", "group.protocol.type",
    ];

    public RdKafkaConsumerSettings(RdKafkaSettings given)
    {
        var strategies = given.Text("partition.assignment.strategy") ?? "range,roundrobin";
        Group = new GroupOptions
        {
            GroupId = given.Text("group.id") is { Length: > 0 } id
                ? id
                : throw new ArgumentException(
                    "'group.id' configuration parameter is required.", nameof(given)),
            InstanceId = given.Text("group.instance.id"),
            Protocol = given.Word("group.protocol") == "consumer"
                ? EngineProtocol.Consumer
                : EngineProtocol.Classic,
            RemoteAssignor = given.Text("group.remote.assignor"),
            SessionTimeoutMs = given.Number("session.timeout.ms", 45_000),
            HeartbeatIntervalMs = given.Number("heartbeat.interval.ms", 3_000),
            PollIntervalMaxMs = given.Number("max.poll.interval.ms", 300_000),
            Assignors = [.. strategies.Split(',').Select(Assignor)],
            OffsetReset = given.Word("auto.offset.reset") switch
            {
                "earliest" or "smallest" or "beginning" => OffsetReset.Earliest,
                "error" => OffsetReset.None,
                _ => OffsetReset.Latest,
            },
            AutoCommit = false,    // librdkafka commits stored offsets and not positions
        };
        Reading = new ConsumerOptions
        {
            Isolation = given.Word("isolation.level") == "read_uncommitted"
                ? EngineIsolation.ReadUncommitted
                : EngineIsolation.ReadCommitted,
            StopsWhereTruncated = Group.OffsetReset == OffsetReset.None,
            FetchBytesMin = given.Number("fetch.min.bytes", 1),
            FetchWaitMs = given.Number("fetch.wait.max.ms", 500),
            FetchBytesMax = given.Number("fetch.max.bytes", 52_428_800),
            PartitionBytesMax = given.Number("max.partition.fetch.bytes", 1_048_576),
            Rack = given.Text("client.rack"),
            RequestTimeoutMs = given.Number("socket.timeout.ms", 60_000),
            PollRecordsMax = 1,
        };
        AutoCommits = given.Flag("enable.auto.commit", true);
        AutoCommitIntervalMs = given.Number("auto.commit.interval.ms", 5_000);
        AutoStores = given.Flag("enable.auto.offset.store", true);
        ReportsEnd = given.Flag("enable.partition.eof", false);
        Returns = given.Fields("dotnet.consumer.consume.result.fields", "topic", "headers", "timestamp");
        QueueLengthMax = given.Number("queued.min.messages", 100_000);
        ErrorBackoffMs = Math.Max(given.Number("fetch.error.backoff.ms", 500), 1);
        CancellationDelayMs = given.Number("dotnet.cancellation.delay.max.ms", 100);
        Check(given);
    }

    public GroupOptions Group { get; }

    public ConsumerOptions Reading { get; }

    public bool IsClassic => Group.Protocol == EngineProtocol.Classic;

    /// <summary>The consumer stops fetching while this many records wait for Consume.</summary>
    public int QueueLengthMax { get; }

    public int ErrorBackoffMs { get; }

    /// <summary>The length of the polls that make up a Consume with a token.</summary>
    public int CancellationDelayMs { get; }

    public bool AutoCommits { get; }

    /// <summary>0 means that automatic commits happen only at a revocation and on Close.</summary>
    public int AutoCommitIntervalMs { get; }

    public bool AutoStores { get; }

    public bool ReportsEnd { get; }

    /// <summary>Returns whether results contain a field: "topic", "headers" or "timestamp".</summary>
    public Predicate<string> Returns { get; }

    private static IAssignor Assignor(string name) => Array.Find(Assignors, one => one.Name == name.Trim())
        ?? throw new InvalidOperationException($"Unsupported partition.assignment.strategy: {name}");

    private void Check(RdKafkaSettings given)
    {
        var classic = Array.Find(ClassicOnly, name => given.Text(name) is not null);
        RdKafkaSettings.Require(IsClassic || classic is null, $"`{classic}` needs `group.protocol=classic`");
        RdKafkaSettings.Require(
            given.Text("group.protocol.type") is null or "consumer",
            "`group.protocol.type` must be `consumer`");
        RdKafkaSettings.Require(
            !IsClassic || Group.PollIntervalMaxMs >= Group.SessionTimeoutMs,
            "`max.poll.interval.ms` must be >= `session.timeout.ms`");
        RdKafkaSettings.Require(
            Group.Assignors.DistinctBy(static one => one.IsCooperative).Count() == 1,
            "All assignors must be eager, or all must be cooperative");
        RdKafkaSettings.Require(
            Reading.FetchBytesMin is >= 1 and <= 100_000_000,
            "`fetch.min.bytes` must be from 1 to 100000000");
        RdKafkaSettings.Require(
            given.Number("fetch.max.bytes", int.MaxValue) >= given.Number("message.max.bytes", 1_000_000),
            "`fetch.max.bytes` must be >= `message.max.bytes`");
        RdKafkaSettings.Require(
            given.Number("receive.message.max.bytes", int.MaxValue) >= Reading.FetchBytesMax + 512,
            "`receive.message.max.bytes` must be >= `fetch.max.bytes` + 512");
    }
}
