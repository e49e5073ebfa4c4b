using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Wire;
using StoredCopies = System.Linq.ILookup<
    Testbed.Foundation.TopicPartition, (int Broker, string Path, Testbed.Client.StoredReplica Replica)>;

namespace Testbed.Maintenance.Planning;

/// <summary>A cluster's responses about its replicas, from which the layout follows.</summary>
/// <param name="Brokers">The registered brokers.</param>
/// <param name="Partitions">The partitions of all topics.</param>
/// <param name="Running">The running reassignments.</param>
internal sealed record LayoutSurvey(
    IReadOnlyList<SurveyedBroker> Brokers,
    SortedDictionary<TopicPartition, PartitionDescription> Partitions,
    IReadOnlyDictionary<TopicPartition, ReassignmentDescription> Running)
{
    /// <summary>The partitions that brokers store, but that the metadata does not show.</summary>
    public int HiddenCount => Copies().Count(one => !Partitions.ContainsKey(one.Key));

    /// <summary>Asks the cluster. A broker that is to be emptied need not describe its directories.</summary>
    /// <exception cref="MaintenanceException">The cluster does not answer.</exception>
    public static async EngineTask<LayoutSurvey> Ask(ClusterQueries queries, BalanceGoal goal)
    {
        const long TimeoutMs = ClusterQueries.TimeoutMs;
        var admin = queries.Admin;
        var described = queries.Require(await admin.DescribeCluster(TimeoutMs, withFenced: true)).Brokers;
        var running = described.Where(static it => !it.IsFenced).ToList();
        var answers =
            await ClusterQueries.AskEach(running, it => admin.LogDirectories.Describe(it.Id, TimeoutMs));
        var brokers =
            described.Except(running).Select(static it => new SurveyedBroker(it.Id.Value, it.Rack, []))
            .ToList();
        foreach (var (broker, answer) in running.Zip(answers))
        {
            if (answer is { Value: null or [] } && !goal.Drains.Contains(new(broker.Id.Value)))
            {
                var reason = answer.IsOk ? "it reports none" : queries.WordsOf(answer).TrimEnd('.');
                throw new MaintenanceException(
                    StopCause.Unknown,
                    $"the log directories of broker {broker.Id} are unknown: {reason}. Nothing was planned; "
                        + "see testbed health");
            }
            brokers.Add(new(broker.Id.Value, broker.Rack, answer.Value ?? []));
        }
        var partitions = (await queries.Topics()).SelectMany(
            static topic => topic.Partitions,
            static (topic, it) => (Name: new TopicPartition(topic.Name, it.Index), Now: it));
        var moves = queries.Require(await admin.Partitions.ListReassignments(TimeoutMs));
        return new(
            brokers,
            new(partitions.ToDictionary(static it => it.Name, static it => it.Now)),
            moves.ToDictionary(static it => it.Partition));
    }

    /// <summary>Returns the cluster as it would be if the running reassignments were cancelled.</summary>
    public LayoutSurvey WithoutMoves() => new(
        Brokers,
        new(Partitions.ToDictionary(static it => it.Key, it => it.Value with
        {
            Replicas = [.. it.Value.Replicas.Except(Running.GetValueOrDefault(it.Key)?.Adding ?? [])],
        })),
        new Dictionary<TopicPartition, ReassignmentDescription>());

    /// <exception cref="MaintenanceException">
    /// Only some brokers that may get replicas have a rack.
    /// </exception>
    public ClusterLayout Layout(BalanceGoal goal)
    {
        var members = Brokers.Where(it => it.Directories.Count > 0 && goal.Brokers?.Contains(it.Id) != false
            && !goal.Drains.Contains(new(it.Id))).ToList();
        var staysOnBrokers = goal.Drains.Count > 0 && goal.Drains.All(static it => it.Path is not null);
        var hasRacks = members.Exists(static it => it.Rack is not null) && !goal.IgnoresRacks;
        if (hasRacks && !staysOnBrokers && members.Find(static it => it.Rack is null) is { } without)
        {
            throw new MaintenanceException(
                StopCause.MixedRacks,
                $"broker {without.Id} has no rack, but others have. Set broker.rack, or add "
                    + "--disable-rack-aware");
        }
        return Layout(hasRacks);
    }

    public ClusterLayout Layout(bool hasRacks)
    {
        var copies = Copies();
        var partitions = Partitions.Select(one => LayoutOf(one.Key, one.Value, copies)).ToList();
        var lacking = (
            from partition in partitions
            from replica in partition.Replicas
            where replica.Path is not null || partition.IsMoving
            let stored = copies[partition.Name]
                .Where(it => it.Broker == replica.Broker && it.Path == replica.Path)
            select replica with { SizeBytes = replica.SizeBytes - stored.Sum(it => it.Replica.SizeBytes) })
            .ToLookup(static one => one.Broker);
        var brokers = Brokers.Select(one => new BrokerLayout(
            one.Id,
            hasRacks ? one.Rack : null,
            [.. one.Directories.Select(it => LayoutOf(it, lacking[one.Id]))]));
        var unregistered = partitions.SelectMany(static one => one.Replicas, static (_, it) => it.Broker)
            .Except(Brokers.Select(static one => one.Id)).Select(static id => new BrokerLayout(id, null, []));
        return new([.. brokers, .. unregistered], partitions);
    }

    /// <summary>
    /// The room excludes the bytes that replicas have yet to fetch, and the part of the disk that must stay
    /// free for a healthy cluster. A replica without a directory may appear in any.
    /// </summary>
    private static DirectoryLayout LayoutOf(
        LogDirectoryDescription directory, IEnumerable<ReplicaLayout> lacking) =>
        new(directory.Path)
        {
            IsOffline = directory.Error != ErrorCode.None,
            IsCordoned = directory.IsCordoned,
            RoomBytes = directory.UsableBytes
                - ((directory.TotalBytes ?? 0) / 100 * HealthRules.UsablePercentMin)
                - lacking.Where(one => one.Path is null || one.Path == directory.Path)
                    .Sum(static one => Math.Max(0, one.SizeBytes)),
        };

    /// <summary>A replica that is outside the ISR or offline counts with the largest known size.</summary>
    private PartitionLayout LayoutOf(TopicPartition name, PartitionDescription partition, StoredCopies copies)
    {
        var move = Running.GetValueOrDefault(name);
        var largestBytes = copies[name].Select(static one => one.Replica.SizeBytes).DefaultIfEmpty().Max();
        var replicas = (move?.Replicas.Except(move.Removing) ?? partition.Replicas).Select(broker =>
        {
            var own = copies[name].Where(one => one.Broker == broker).OrderBy(one => one.Replica.IsFuture)
                .ToList();
            var isWhole = own is [{ Replica.IsFuture: false }, ..] && partition.Isr.Contains(broker);
            var sizeBytes = isWhole ? own[0].Replica.SizeBytes : largestBytes;
            return new ReplicaLayout(broker, own.Count > 0 ? own[^1].Path : null, sizeBytes);
        });
        return new(name, [.. replicas])
        {
            HasLeader = partition.Leader != NodeId.None,
            IsMoving = move is not null || copies[name].Any(static one => one.Replica.IsFuture),
        };
    }

    private StoredCopies Copies() => (
        from broker in Brokers
        from directory in broker.Directories
        where directory.Error == ErrorCode.None
        from replica in directory.Replicas
        select (Broker: broker.Id, directory.Path, Replica: replica))
        .ToLookup(static one => one.Replica.Partition);
}

/// <summary>A broker with its log directories. A fenced broker is not asked, and has none.</summary>
internal sealed record SurveyedBroker(
    int Id, string? Rack, IReadOnlyList<LogDirectoryDescription> Directories);
