using System.Collections.Generic;
using System.Linq;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Planning;

/// <summary>
/// Moves all replicas off the drained brokers and directories, or throws with the reason why it cannot.
/// </summary>
internal static class DrainPlanner
{
    /// <summary>Checks that the places exist, and that the directories can be read.</summary>
    public static void Check(IReadOnlyList<DrainSource> drains, List<DraftBroker> brokers)
    {
        foreach (var drain in drains)
        {
            var broker = brokers.Find(one => one.Id == drain.Broker) ?? throw new MaintenanceException(
                StopCause.NoSuchNode,
                $"the cluster has no broker {drain.Broker}; its brokers are {Ids(brokers)}");
            if (drain.Path is not null && !broker.IsDrained && Obstacle(drain, broker.Layout) is { } obstacle)
            {
                throw new MaintenanceException(
                    StopCause.MovesStuck,
                    $"{drain.Path} of broker {broker.Id} cannot be drained: {obstacle}");
            }
        }
    }

    /// <param name="largestFirst">The partitions. Small ones come last, so that they fill the gaps.</param>
    /// <param name="members">The brokers that may get replicas.</param>
    public static void Drain(List<DraftPartition> largestFirst, List<DraftBroker> members)
    {
        // Directories come first, because their replicas have fewer places to go.
        largestFirst.ForEach(LeaveDirectories);
        largestFirst.ForEach(partition => LeaveBrokers(partition, members));
    }

    private static string? Obstacle(DrainSource drain, BrokerLayout broker)
    {
        var instead = $"move its replicas to other brokers with --drain {broker.Id}";
        return broker.Directories.FirstOrDefault(one => drain.IsDirectory(broker.Id, one.Path)) switch
        {
            null when !broker.IsUp => $"the broker is down. Start it, or {instead}",
            null => "the broker has no such log directory. Name one of "
                + string.Join(", ", broker.Directories.Select(static one => one.Path)),
            { IsOffline: true } => "the directory is offline, so the broker cannot copy from it. Replace the "
                + $"disk and restart the broker, or {instead}",
            _ => null,
        };
    }

    private static void LeaveDirectories(DraftPartition partition)
    {
        for (var index = 0; index < partition.Replicas.Count; index++)
        {
            var (broker, directory, sizeBytes) = partition.Replicas[index];
            if (directory is { IsDrained: true } && !broker.IsDrained)
            {
                var place = $"{directory.Layout.Path} of broker {broker.Id}";
                RequireRest(partition, place);
                var to = broker.DirectoryFor(sizeBytes, partition.IsLight)
                    ?? throw Impossible(
                        partition, place, (StopCause.NoRoom, LackOfDirectories(broker, sizeBytes)));
                partition.Move(index, to);
            }
        }
    }

    private static string LackOfDirectories(DraftBroker broker, long sizeBytes) =>
        (broker.Directories.Exists(static one => one.IsOpen)
            ? $"no other directory of the broker has room for its {sizeBytes / 1e6:F1} MB. Free some space"
            : "the broker has no other directory that is online and not cordoned. Add one to log.dirs, "
                + "lift a cordon")
        + $", or move the broker's replicas to other brokers with --drain {broker.Id}";

    private static void LeaveBrokers(DraftPartition partition, List<DraftBroker> members)
    {
        var before = partition.Replicas.Select(static one => one.Broker).ToList();
        var drained = before.FindAll(static one => one.IsDrained);
        if (drained.Count == 0)
        {
            return;
        }
        var place = $"broker {Ids(drained)}";
        RequireRest(partition, place);
        if (!partition.Layout.HasLeader)
        {
            var reason = $"it has no leader to copy from. Start its brokers {Ids(before)}";
            throw Impossible(partition, place, (StopCause.MovesStuck, reason));
        }
        foreach (var from in drained)
        {
            var to = members.Where(one => partition.IndexOf(one) < 0 && one.RoomBytes >= partition.SizeBytes)
                .MinBy(one =>
                    (partition.CountIn(one.Rack), partition.IsLight ? 0 : one.Bytes, one.ReplicaCount));
            partition.Move(
                partition.IndexOf(from),
                to ?? throw Impossible(partition, place, LackOfBrokers(partition, members)));
        }
        var (had, has) = (Racks(before), Racks(partition.Replicas.Select(static one => one.Broker)));
        if (has.Count < had.Count)
        {
            var lost = string.Join(" or ", had.Except(has));
            var reason = $"it would span {has.Count} of its {had.Count} racks, because no broker in rack "
                + $"{lost} can take it. Add a broker or free some space there, or add --disable-rack-aware";
            throw Impossible(partition, place, (StopCause.LosesRack, reason));
        }
    }

    private static (StopCause, string) LackOfBrokers(DraftPartition partition, List<DraftBroker> members)
    {
        var others = members.FindAll(one => partition.IndexOf(one) < 0);
        var open = others.FindAll(static one => one.Directories.Exists(static it => it.IsOpen));
        var reason = others.Count == 0
            ? $"no further broker is available for its {partition.Replicas.Count} replicas. Add or start a "
                + "broker, or first lower the number of replicas with a file of your own"
            : open.Count == 0
                ? $"all directories of broker {Ids(others)} are cordoned or offline. Remove one from "
                    + "cordoned.log.dirs, or add a broker"
                : $"broker {Ids(open)} would have no room for its {partition.SizeBytes / 1e6:F1} MB. Free "
                    + "some space, or add a disk or a broker";
        return (others.Count == 0 ? StopCause.TooFewBrokers : StopCause.NoRoom, reason);
    }

    private static void RequireRest(DraftPartition partition, string place)
    {
        if (partition.Layout.IsMoving)
        {
            const string Reason = "it is being moved. Wait until that has ended, or stop it with testbed "
                + "reassign-partitions --cancel";
            throw Impossible(partition, place, (StopCause.MovesStuck, Reason));
        }
    }

    private static MaintenanceException Impossible(
        DraftPartition partition, string place, (StopCause Cause, string Words) reason) =>
        new(reason.Cause, $"{partition.Layout.Name} cannot leave {place}: {reason.Words}");

    private static List<string> Racks(IEnumerable<DraftBroker> brokers) =>
        [.. brokers.Select(static one => one.Rack).OfType<string>().Distinct()];

    private static string Ids(List<DraftBroker> brokers) =>
        string.Join(',', brokers.Select(static one => one.Id));
}
