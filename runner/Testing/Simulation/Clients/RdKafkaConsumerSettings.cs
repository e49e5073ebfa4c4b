using System;
using System.Linq;
using Testbed.Client;
using EngineIsolation = Testbed.Client.IsolationLevel;
using EngineProtocol = Testbed.Client.GroupProtocol;

namespace Testbed.Testing.Simulation;

/// <summary>A consumer's settings with the defaults of librdkafka.</summary>
internal sealed class RdKafkaConsumerSettings
{
    private static readonly IAssignor[] Assignors =
        [new ClientRangeAssignor(), new RoundRobinAssignor(), new CooperativeStickyAssignor()];

    private static readonly string[] ClassicOnly =
        ["session.timeout.ms", "heartbeat.interval.ms", "partition.assignment.strategy"];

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
            Protocol = given.Choice(
                "group.protocol",
                EngineProtocol.Classic,
                ("classic", EngineProtocol.Classic),
                ("consumer", EngineProtocol.Consumer)),
            RemoteAssignor = given.Text("group.remote.assignor"),
            SessionTimeoutMs = given.Number("session.timeout.ms", 45_000, 1, 3_600_000),
            HeartbeatIntervalMs = given.Number("heartbeat.interval.ms", 3_000, 1, 3_600_000),
            PollIntervalMaxMs = given.Number("max.poll.interval.ms", 300_000, 1, 86_400_000),
            Assignors = [.. strategies.Split(',').Select(Assignor)],
            OffsetReset = given.Choice(
                "auto.offset.reset",
                OffsetReset.Latest,
                ("earliest", OffsetReset.Earliest),
                ("smallest", OffsetReset.Earliest),
                ("beginning", OffsetReset.Earliest),
                ("latest", OffsetReset.Latest), ("largest", OffsetReset.Latest), ("end", OffsetReset.Latest),
                ("error", OffsetReset.None)),
            AutoCommit = false,    // librdkafka commits stored offsets and not positions
        };
        if (Group.Protocol == EngineProtocol.Classic && Group.PollIntervalMaxMs < Group.SessionTimeoutMs)
        {
            throw new InvalidOperationException("`max.poll.interval.ms`must be >= `session.timeout.ms`");
        }
        if (Group.Protocol == EngineProtocol.Consumer
            && Array.Find(ClassicOnly, name => given.Text(name) is not null) is { } classic)
        {
            throw new InvalidOperationException($"`{classic}` needs `group.protocol=classic`");
        }
        if (Group.Assignors.DistinctBy(static one => one is CooperativeStickyAssignor).Count() > 1)
        {
            throw new InvalidOperationException("All assignors must be eager, or all must be cooperative");
        }
        if (given.Number("fetch.max.bytes", int.MaxValue) < given.Number("message.max.bytes", 1_000_000))
        {
            throw new InvalidOperationException("`fetch.max.bytes` must be >= `message.max.bytes`");
        }
        Reading = new ConsumerOptions
        {
            Isolation = given.Choice(
                "isolation.level",
                EngineIsolation.ReadCommitted,
                ("read_committed", EngineIsolation.ReadCommitted),
                ("read_uncommitted", EngineIsolation.ReadUncommitted)),
            FetchBytesMin = given.Number("fetch.min.bytes", 1, 1),
            FetchWaitMs = given.Number("fetch.wait.max.ms", 500, 0, 300_000),
            FetchBytesMax = given.Number("fetch.max.bytes", 52_428_800),
            PartitionBytesMax = given.Number("max.partition.fetch.bytes", 1_048_576, 1),
            Rack = given.Text("client.rack"),
            RequestTimeoutMs = given.Number("socket.timeout.ms", 60_000),
            PollRecordsMax = 1,
        };
        AutoCommits = given.Flag("enable.auto.commit", true);
        AutoCommitIntervalMs = given.Number("auto.commit.interval.ms", 5_000, 0, 86_400_000);
        AutoStores = given.Flag("enable.auto.offset.store", true);
        ReportsEnd = given.Flag("enable.partition.eof", false);
        Returns = given.Fields("dotnet.consumer.consume.result.fields");
    }

    public GroupOptions Group { get; }

    public ConsumerOptions Reading { get; }

    public bool AutoCommits { get; }

    /// <summary>0 means that automatic commits happen only at a revocation and on Close.</summary>
    public int AutoCommitIntervalMs { get; }

    public bool AutoStores { get; }

    public bool ReportsEnd { get; }

    /// <summary>Returns whether results contain a field: "topic", "headers" or "timestamp".</summary>
    public Predicate<string> Returns { get; }

    private static IAssignor Assignor(string name) => Array.Find(Assignors, one => one.Name == name.Trim())
        ?? throw new InvalidOperationException($"Unsupported partition.assignment.strategy: {name}");
}
