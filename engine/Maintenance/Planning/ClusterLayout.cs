using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Maintenance.Planning;

/// <summary>The places and sizes of all replicas, as they are once the running moves have ended.</summary>
/// <param name="Brokers">Every broker that is registered or has a replica.</param>
/// <param name="Partitions">The partitions of all topics.</param>
internal sealed record ClusterLayout(
    IReadOnlyList<BrokerLayout> Brokers, IReadOnlyList<PartitionLayout> Partitions);

/// <summary>A broker. A broker that is down has no known directories.</summary>
internal sealed record BrokerLayout(int Id, string? Rack, IReadOnlyList<DirectoryLayout> Directories)
{
    public bool IsUp => Directories.Count > 0;
}

/// <summary>A log directory.</summary>
internal sealed record DirectoryLayout(string Path)
{
    public bool IsOffline { get; init; }

    public bool IsCordoned { get; init; }

    /// <summary>The bytes that moves may add. Null if the broker does not report its free space.</summary>
    public long? RoomBytes { get; init; }
}

/// <summary>A partition with its replicas, preferred leader first.</summary>
internal sealed record PartitionLayout(TopicPartition Name, IReadOnlyList<ReplicaLayout> Replicas)
{
    public bool HasLeader { get; init; } = true;

    /// <summary>True while a replica is copied between brokers or directories.</summary>
    public bool IsMoving { get; init; }
}

/// <summary>A replica. Its path is null if the replica is offline or not yet created.</summary>
internal sealed record ReplicaLayout(int Broker, string? Path, long SizeBytes);
