using System.Collections.Immutable;
using System.Linq;
using Testbed.Node.Controller;
using Testbed.Wire;
using static Testbed.Node.Controller.ConfigResourceType;

namespace Testbed.Sim.Oracles;

/// <summary>
/// A config with values that the controller must accept and values that it must refuse. An operator may set
/// them at any time, because they affect no other client.
/// </summary>
internal sealed record ConfigSample(
    ConfigResourceType Type, string Name, ImmutableArray<string> Valid, ImmutableArray<string> Invalid)
{
    public const string MinLag = "min.compaction.lag.ms";
    public const string MaxLag = "max.compaction.lag.ms";

    public static ImmutableArray<ConfigSample> All { get; } =
    [
        new(Topic, "cleanup.policy", ["compact", "delete", "delete,compact"], ["shred"]) { List = "delete" },
        new(Topic, "leader.replication.throttled.replicas", ["0:1", "0:2,0:1", "1:1"], ["one"]) { List = "" },
        new(Topic, "compression.zstd.level", ["1", "22"], ["23", "high"]),
        new(Topic, "local.retention.bytes", ["-2", "5000"], ["-3"]),
        new(Topic, "retention.ms", ["-1", "86400000"], ["-2", "1.5"]),
        new(Topic, "preallocate", ["false"], ["yes"]),
        new(Topic, MinLag, ["0", "2000", "3000"], ["-1"]),
        new(Topic, MaxLag, ["1999", "2000"], ["0"]),
        new(Topic, "ops.secret", [], ["1"]),
        new(Broker, "compression.zstd.level", ["1", "2", "4"], ["23"]) { Error = ErrorCode.InvalidRequest },
        new(Broker, "log.local.retention.bytes", ["60", "70"], ["-3"]) { Error = ErrorCode.InvalidRequest },
        new(Broker, "log.retention.hours", [], ["1"]) { Error = ErrorCode.InvalidRequest },
        new(Broker, "ops.secret", ["1", "2"], []),
        new(Group, "share.auto.offset.reset", ["earliest", "by_duration:PT1H"], ["soon"]),
        new(Group, "share.isolation.level", ["read_committed"], ["serializable"]),
        new(Group, "consumer.session.timeout.ms", [], ["999", "2000000000"]),
        new(Group, "ops.secret", [], ["1"]),
        new(ClientMetrics, "interval.ms", ["100", "3600000"], ["99", "3600001"])
        {
            Error = ErrorCode.InvalidRequest,
        },
        new(ClientMetrics, "match", ["client_id=ops"], ["colour=red"]),
    ];

    /// <summary>The error for an invalid value.</summary>
    public ErrorCode Error { get; init; } = ErrorCode.InvalidConfig;

    /// <summary>The default of a list, to which APPEND and SUBTRACT apply; null for other types.</summary>
    public string? List { get; init; }

    public static ConfigSample? Find(ConfigResourceType type, string name) =>
        All.FirstOrDefault(it => it.Type == type && it.Name == name);

    public bool Has(string value) => Valid.Contains(value) || Invalid.Contains(value);
}
