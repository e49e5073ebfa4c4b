using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Net;
using Testbed.Node;
using Testbed.Node.Controller;
using Testbed.Node.Serving;

namespace Testbed.Server.Monitoring;

/// <summary>A node's state at one moment, with the values that its machine adds.</summary>
internal sealed record NodeReading(NodeStatus Status)
{
    private const int NamesMax = 3;

    /// <summary>The kinds that <see cref="Findings"/> can have.</summary>
    public static IReadOnlyList<string> ProblemKinds { get; } =
    [
        "directory-offline", "replica-offline", "disk-almost-full", "no-controller", "broker-down",
        "follower-behind", "voter-replaced", "no-descriptors", "clock-jump", NodeTrouble.DiskFull,
        NodeTrouble.TaskStopped, NodeTrouble.StoreFailing, NodeTrouble.StoreSlow, NodeTrouble.ObjectDamaged,
        NodeTrouble.ClientsRefused, NodeTrouble.PossibleLoss, NodeTrouble.WithoutEffect,
        NodeTrouble.SchemaSkipped, NodeTrouble.ReplicaLacksRoom, HangingTransactions.Kind,
        NodeTrouble.DiskSlow, NodeTrouble.BrokerDemoted, NodeTrouble.ReplicasDiffer,
        NodeTrouble.StoreConflict, NodeTrouble.StoreCopying, NodeTrouble.DeadLettersBlocked,
        NodeTrouble.LoginFailing, NodeTrouble.CertificateExpired, NodeTrouble.CertificateExpiring,
        NodeTrouble.DamagedFile, NodeTrouble.Repaired, NodeTrouble.RecordsDropped,
        NodeTrouble.RecordsTruncated,
    ];

    /// <summary>Read on first use, because health checks do not need the free space.</summary>
    public IReadOnlyList<DiskReading> Disks
    {
        get => field ??= [.. Status.Directories.Select(DiskReading.Of)];
        init;
    }

    /// <summary>True if the node has lately waited for a file descriptor.</summary>
    public bool LacksDescriptors { get; init; }

    /// <summary>True if the node has left the cluster after a fatal error.</summary>
    public bool HasFailed { get; init; }

    /// <summary>The size of a recent jump of the machine's clock; null if there was none.</summary>
    public TimeSpan? ClockJump { get; init; }

    /// <summary>All partitions of the cluster, as this node knows them.</summary>
    public IReadOnlyList<PartitionImage> Partitions =>
        field ??= [.. Status.Image.Topics.SelectMany(static it => it.Partitions)];

    /// <summary>The problems with their facts.</summary>
    internal IReadOnlyList<ClusterProblem> Findings =>
        field ??= [.. HealthRules.Merged(Status.Troubles, Status.Id.Value, "", OfMachine()), .. OfCluster()];

    /// <summary>The reason why clients should use another node; null if there is none.</summary>
    public string? NotReady => Status.NotReady ?? (
        Own.Offline is [var first, ..] ? $"its replica {first} is offline"
        : !WasReady && Own.Behind is { } behind ? $"its replica {behind} is catching up"
        : null);

    /// <summary>A follower that falls behind later stays ready, because it still leads partitions.</summary>
    internal bool WasReady { get; init; }

    internal OwnReplicas Own
    {
        get => field ??= OwnReplicas.Of(Status);
        init;
    }

    private IEnumerable<ClusterProblem> OfMachine()
    {
        foreach (var disk in Disks)
        {
            if (disk.OfflineReason is { } reason)
            {
                var offline = NodeTrouble.OfOfflineDirectory(disk.Path, reason);
                yield return new(offline.Kind, offline.Words, offline.Fix);
            }
            if (HealthRules.OfSpace(disk.Path, disk.UsableBytes, disk.TotalBytes) is { } full)
            {
                yield return full;
            }
        }
        if (Status.HasLostItsVote)
        {
            yield return HealthRules.VoterReplaced(Status.Id);
        }
        if (LacksDescriptors)
        {
            yield return new(
                "no-descriptors",
                "the node has run out of file descriptors",
                $"Reduce the number of connections, or {ConsoleLog.MoreFiles}");
        }
        if (ClockJump is { } jump)
        {
            yield return new(
                "clock-jump",
                $"the machine's clock has jumped {(jump > TimeSpan.Zero ? "forward" : "back")} by "
                    + $"{jump.Duration().TotalSeconds:F0} s",
                "Check its time synchronization (timedatectl), because retention and expiry use that clock");
        }
    }

    private IEnumerable<ClusterProblem> OfCluster()
    {
        ClusterProblem[] alone = Status.Controller != NodeId.None || HasFailed ? [] :
        [
            new("no-controller", "the node reaches no active controller, so its metadata may be outdated",
                $"Check its network, and that {HealthRules.MajorityRuns}"),
        ];
        var down = Status.Image.Brokers.Where(it => it.IsFenced && it.Id != Status.Id)
            .Select(static it => HealthRules.BrokerDown(it.Id, it.Endpoints[0].Address));
        var behind =
            from one in Own.UnderReplicated
            from replica in one.State.Replicas.Except(one.State.Isr).Except(one.State.AddingReplicas)
            where Status.Image.Broker(new NodeId(replica)) is { IsActive: true }
            group $"{one.Topic.Name}-{one.State.Index}" by replica into names
            select new ClusterProblem(
                "follower-behind",
                $"broker {names.Key} runs, but is not in sync for {HealthRules.Named(names, NamesMax)}",
                "Check its disk, its network to this broker, and the replication throttles");
        return alone.Concat(down).Concat(behind);
    }
}

/// <summary>A log directory and the space on its disk. The sizes are null if they cannot be read.</summary>
internal sealed record DiskReading(string Path, string? OfflineReason, long? TotalBytes, long? UsableBytes)
{
    public static DiskReading Of(DirectoryStatus directory) =>
        FileVolume.SpaceOf(directory.Path) is var space && space != DiskSpace.Unknown
            ? new(directory.Path, directory.OfflineReason, space.TotalBytes, space.UsableBytes)
            : new(directory.Path, directory.OfflineReason, null, null);
}
