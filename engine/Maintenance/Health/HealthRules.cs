using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Serving;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Maintenance.Health;

/// <summary>Finds what an operator must know in the descriptions of a cluster.</summary>
internal static class HealthRules
{
    public const string MajorityRuns = "a majority of the controllers runs and has working disks";

    /// <summary>A voter counts as lost if it has not caught up for this long.</summary>
    public const long VoterLagMsMax = 5_000;

    public const int UsablePercentMin = 10;
    private const int NamesMax = 5;
    private const int FurtherNamesMax = 100;

    /// <summary>The kinds of problems that `testbed health` reports.</summary>
    public static string[] Kinds =>
    [
        ClusterProblem.BrokerDown, ClusterProblem.ControllerBehind, ClusterProblem.VoterReplaced,
        NodeTrouble.DirectoryOffline, NodeTrouble.DiskAlmostFull,
        NodeTrouble.DiskFull, NodeTrouble.ReplicaOffline, NodeTrouble.TaskStopped, NodeTrouble.ClientsRefused,
        NodeTrouble.StoreFailing, NodeTrouble.StoreSlow, NodeTrouble.ObjectDamaged,
        NodeTrouble.StoreConflict, NodeTrouble.StoreCopying, NodeTrouble.DeadLettersBlocked,
        ClusterProblem.DamagedRecords, NodeTrouble.PossibleLoss,
        ClusterProblem.Unavailable, ClusterProblem.UnderMinIsr, ClusterProblem.UnderReplicated,
        NodeTrouble.ReplicaLacksRoom, NodeTrouble.LoginFailing, NodeTrouble.CertificateExpired,
        NodeTrouble.RestartBlocked, HangingTransactions.Kind, NodeTrouble.WithoutEffect,
        NodeTrouble.SchemaSkipped, NodeTrouble.DiskSlow, NodeTrouble.BrokerDemoted,
        NodeTrouble.ReplicasDiffer, NodeTrouble.DamagedFile, NodeTrouble.Repaired,
        NodeTrouble.RecordsDropped, NodeTrouble.RecordsTruncated,
        ClusterProblem.ClusterUnknown, ClusterProblem.QuorumUnknown, ClusterProblem.TopicsUnknown,
        ClusterProblem.DirectoriesUnknown,
    ];

    public static bool IsOfStore(string kind) => kind
        is NodeTrouble.StoreFailing or NodeTrouble.StoreSlow
        or NodeTrouble.StoreConflict or NodeTrouble.StoreCopying;

    /// <summary>Returns null for a topic that was just deleted.</summary>
    public static int? MinIsrOf(ConfigDescription? topic)
    {
        var text = topic?.Entries.FirstOrDefault(static entry => entry.Name == "min.insync.replicas")?.Value;
        return int.TryParse(text, CultureInfo.InvariantCulture, out var count) ? count : null;
    }

    public static IEnumerable<ClusterProblem> OfBrokers(ClusterDescription cluster) => cluster.Brokers
        .Where(static broker => broker.IsFenced)
        .Select(static broker => BrokerDown(broker.Id, broker.Address));

    public static ClusterProblem BrokerDown(NodeId id, NetworkAddress address) => new(
        ClusterProblem.BrokerDown,
        $"broker {id} at {address} is down, cut off or still starting",
        "Start it, or check its network. If it has exited, the end of its log tells why, as after a disk "
            + $"failure. If it is gone for good, move its replicas and run testbed unregister --id {id}, as "
            + "testbed maintain remove does") { Node = id.Value };

    public static ClusterProblem VoterReplaced(NodeId id) => new(
        ClusterProblem.VoterReplaced,
        $"controller {id} has returned with a new metadata directory, and no longer votes",
        $"Run testbed quorum remove-controller --controller-id {id}, and then testbed quorum add-controller "
            + $"--controller-id {id} --listener with its controller listener") { Node = id.Value };

    /// <summary>Returns the problem of a disk that is almost full; otherwise null.</summary>
    public static ClusterProblem? OfSpace(string directory, long? usableBytes, long? totalBytes) =>
        usableBytes < totalBytes / 100 * UsablePercentMin
            ? new(
                NodeTrouble.DiskAlmostFull,
                $"the log directory {directory} has less than {UsablePercentMin} % of its disk free",
                NodeTrouble.MakeRoom)
            : null;

    public static IEnumerable<ClusterProblem> OfQuorum(AdminResult<QuorumDescription> result)
    {
        if (result.Value is not { } quorum)
        {
            const string Words = "the controllers' state is unknown";
            return [Unknown(result, ClusterProblem.QuorumUnknown, Words, MajorityRuns)];
        }
        return quorum.Voters
            .Where(voter => IsBehind(quorum, voter))
            .Select(voter => HasReturned(quorum, voter) ? VoterReplaced(voter.Id) : new ClusterProblem(
                ClusterProblem.ControllerBehind,
                $"controller {voter.Id} does not keep up with the metadata log",
                "Start it, or check its network. testbed quorum describe --replication shows its lag")
            {
                Node = voter.Id.Value,
            });
    }

    public static bool IsBehind(QuorumDescription quorum, QuorumReplica replica) =>
        replica.Id != quorum.Leader
        && !(quorum.Voters.Max(static it => it.LastCaughtUpMs) - replica.LastCaughtUpMs <= VoterLagMsMax);

    public static IEnumerable<ClusterProblem> OfPartitions(
        IReadOnlyList<TopicDescription> topics, IReadOnlyList<ConfigDescription> configs)
    {
        const string Start = "Start their brokers. If those run, their logs name the fix";
        var minimums = configs.ToDictionary(static it => it.Name, MinIsrOf);
        ClusterProblem?[] found =
        [
            Find(
                ClusterProblem.Unavailable,
                "without a leader",
                $"{Start}. If their records are gone for good, testbed leader-election --election-type "
                    + "unclean elects the longest log that is left",
                static (_, it) => it.Leader.Value < 0),
            Find(
                ClusterProblem.UnderMinIsr,
                "below min.insync.replicas",
                $"They refuse writes with acks=all. {Start}",
                (topic, it) =>
                    it.Isr.Count < int.Min(minimums.GetValueOrDefault(topic) ?? 0, it.Replicas.Count)),
            Find(
                ClusterProblem.UnderReplicated,
                "under-replicated",
                "Start their brokers, or wait until those have caught up",
                static (_, it) => it.Isr.Count < it.Replicas.Except(it.Adding).Count()),
        ];
        return found.OfType<ClusterProblem>();

        ClusterProblem? Find(
            string kind, string state, string fix, Func<string, PartitionDescription, bool> has)
        {
            var names = (
                from topic in topics
                from partition in topic.Partitions
                where has(topic.Name, partition)
                select $"{topic.Name}-{partition.Index}").ToList();
            var words = $"{names.Count} partition{(names.Count == 1 ? " is" : "s are")} {state}: "
                + Named(names, NamesMax);
            return names.Count == 0
                ? null
                : new(kind, words, $"{fix}. testbed topics --describe --{kind} lists them");
        }
    }

    public static IEnumerable<ClusterProblem> OfDirectories(
        NodeId broker, NetworkAddress address, AdminResult<IReadOnlyList<LogDirectoryDescription>> result) =>
        OfEachDirectory(broker, address, result).Select(it => it with { Node = broker.Value });

    /// <summary>Returns a node's own account of one problem.</summary>
    public static ClusterProblem Of(NodeTrouble trouble, int node, string prefix) =>
        new(trouble.Kind, prefix + trouble.Words, trouble.Fix)
        {
            Node = node,
            Peer = trouble.Peer == NodeId.None ? null : trouble.Peer.Value,

            // An obstacle to a restart names its setting, also in earlier releases.
            IsOfDirectories = trouble.Words.Contains("log.dirs: ", StringComparison.Ordinal)
                || trouble.Words.Contains("log.dir: ", StringComparison.Ordinal),
        };

    private static IEnumerable<ClusterProblem> OfEachDirectory(
        NodeId broker, NetworkAddress address, AdminResult<IReadOnlyList<LogDirectoryDescription>> result)
    {
        if (!result.IsOk)
        {
            yield return Unknown(
                result,
                ClusterProblem.DirectoriesUnknown,
                $"broker {broker} does not describe its log directories",
                $"its advertised address {address} is reachable from here, or connect to another listener");
        }
        foreach (var directory in result.Value ?? [])
        {
            var name = $"{directory.Path} of broker {broker}";
            if (directory.Error != ErrorCode.None)
            {
                yield return new(
                    NodeTrouble.DirectoryOffline,
                    $"the log directory {name} is offline",
                    "The broker's log has the cause");
            }
            else if (OfSpace(name, directory.UsableBytes, directory.TotalBytes) is { } full)
            {
                yield return full;
            }
            var damaged = directory.Replicas.Where(static it => it.IsDamaged).ToList();
            if (damaged.Count > 0)
            {
                yield return new(
                    ClusterProblem.DamagedRecords,
                    $"the log directory {name} has records that cannot be read: "
                        + Named(damaged.Select(static it => $"{it.Partition}"), NamesMax),
                    "The broker repairs them when a running replica has them intact. If none has, restore a "
                        + "backup, or skip them with testbed delete-records. testbed log verify lists them");
            }
        }
    }

    /// <summary>Returns a node's troubles, and those of the other problems that they do not cover.</summary>
    public static IEnumerable<ClusterProblem> Merged(
        IReadOnlyList<NodeTrouble> troubles, int node, string prefix, IEnumerable<ClusterProblem> others)
    {
        var covered = troubles
            .Select(static it => it.Kind == NodeTrouble.DiskFull ? NodeTrouble.DiskAlmostFull : it.Kind)
            .ToHashSet();
        return OfTroubles(troubles, node, prefix).Concat(others.Where(it => !covered.Contains(it.Kind)));
    }

    /// <summary>Takes the losses out of the brokers' troubles, because each broker reports all.</summary>
    public static List<ClusterProblem> TakeLosses(IEnumerable<List<DescribeLogDirsResponseTrouble>> told)
    {
        var losses = new SortedDictionary<string, ClusterProblem>(StringComparer.Ordinal);
        foreach (var troubles in told)
        {
            troubles.FindAll(IsLoss).ForEach(it => losses.TryAdd(it.Subject, new(it.Kind, it.Words, it.Fix)));
            troubles.RemoveAll(IsLoss);
        }
        return [.. losses.Values];

        static bool IsLoss(DescribeLogDirsResponseTrouble it) => it.Kind == NodeTrouble.PossibleLoss;
    }

    /// <summary>Names the first troubles of each kind with their causes, and then lists the rest.</summary>
    private static IEnumerable<ClusterProblem> OfTroubles(
        IEnumerable<NodeTrouble> troubles, int node, string prefix)
    {
        foreach (var kind in troubles.GroupBy(static it => it.Kind))
        {
            // Only its own words have the offsets of a loss.
            var count = kind.Key == NodeTrouble.PossibleLoss ? int.MaxValue : NamesMax;
            foreach (var trouble in kind.Take(count))
            {
                yield return Of(trouble, node, prefix);
            }
            if (kind.Skip(count).Select(static it => it.Subject).ToList() is [_, ..] rest)
            {
                yield return new(
                    kind.Key,
                    $"{prefix}{rest.Count} more have a problem of this kind: {Named(rest, FurtherNamesMax)}",
                    kind.Key == NodeTrouble.ReplicaLacksRoom
                        ? NodeTrouble.MakeRoom
                        : "The metric testbed_trouble lists all, and the broker's log has the causes")
                {
                    Node = node,
                    Count = rest.Count,
                };
            }
        }
    }

    public static string Named(IEnumerable<string> names, int countMax) =>
        string.Join(", ", names.Take(countMax)) + (names.Skip(countMax).Any() ? " and more" : "");

    private static bool HasReturned(QuorumDescription quorum, QuorumReplica voter) =>
        quorum.Observers.Any(it => it.Id == voter.Id && !IsBehind(quorum, it));

    public static ClusterProblem Unknown<T>(AdminResult<T> result, string kind, string words, string check)
        where T : class
    {
        var isDenied = result.Error == ErrorCode.ClusterAuthorizationFailed;
        return new(
            kind,
            $"{words}: {result.Message?.TrimEnd('.') ?? result.Error.KafkaName()}",
            isDenied ? "Allow this user Describe on the cluster" : $"Check that {check}")
        {
            IsDenied = isDenied,
        };
    }
}
