using System.Collections.Generic;
using System.Linq;

namespace Testbed.Maintenance.Planning;

/// <summary>A broker with the load that it has under the moves that are planned so far.</summary>
internal sealed class DraftBroker
{
    public DraftBroker(BrokerLayout layout, BalanceGoal goal)
    {
        var isListed = goal.Brokers?.Contains(layout.Id) != false;
        Layout = layout;
        IsDrained = goal.Drains.Count > 0 ? goal.Drains.Contains(new(layout.Id)) : !isListed;
        IsMember = layout.IsUp && isListed && !IsDrained;
        Directories =
        [
            .. layout.Directories.Select(directory => new DraftDirectory(
                directory, goal.Drains.Any(drain => drain.IsDirectory(layout.Id, directory.Path)))),
        ];
    }

    public BrokerLayout Layout { get; }

    public int Id => Layout.Id;

    public string? Rack => Layout.Rack;

    public bool IsDrained { get; }

    /// <summary>Whether the broker is one of those that share the replicas.</summary>
    public bool IsMember { get; }

    public List<DraftDirectory> Directories { get; }

    public long Bytes { get; set; }

    public int ReplicaCount { get; set; }

    /// <summary>The size of the largest replica that fits; negative if not even an empty one does.</summary>
    public long RoomBytes => Directories.Max(static one => one.IsOpen ? one.RoomBytes : (long?)null) ?? -1;

    /// <summary>Returns the emptiest directory that can take a replica; null if none can.</summary>
    public DraftDirectory? DirectoryFor(long sizeBytes, bool isLight) => Directories
        .Where(one => one.IsOpen && one.RoomBytes >= sizeBytes)
        .MinBy(one => (isLight ? 0 : one.Bytes, one.ReplicaCount));
}

/// <summary>A log directory with the load that it has under the moves that are planned so far.</summary>
internal sealed class DraftDirectory(DirectoryLayout layout, bool isDrained)
{
    public DirectoryLayout Layout => layout;

    public bool IsDrained => isDrained;

    public bool IsOpen => !isDrained && !layout.IsOffline && !layout.IsCordoned;

    public long Bytes { get; set; }

    public int ReplicaCount { get; set; }

    /// <summary>A replica that leaves adds no room, because it stays until its copy is complete.</summary>
    public long RoomBytes { get; set; } = layout.RoomBytes ?? long.MaxValue;
}
