using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Backups;
using Testbed.Maintenance.Health;
using Testbed.Operations;
using Testbed.Operations.Cluster;
using Testbed.Operations.Sessions;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Server.Web;

/// <summary>The console's data about brokers, controllers and disks.</summary>
internal sealed class ClusterPages(WebCall call, ClientSession session)
{
    private const long ProbeMs = 2_000;

    public async Task Overview()
    {
        var health = await session.Maintain(HealthCheck.Run, call.Cancel);
        var partitions = health.Topics.SelectMany(static it => it.Partitions).ToList();
        var denied = health.Problems.FindAll(static it => it.IsDenied);
        var silent = await Task.WhenAll(health.Running.Select(IdIfSilent));
        var backupMs =
            health.Quorum is null ? null : await session.Maintain(LastBackup.ReadTimeMs, call.Cancel);
        await call.Respond(new
        {
            health.ClusterId,
            lastBackup = BackupAge.Of(backupMs)?.Words,
            summary = health.Summary + (denied.Count == 0 ? ""
                : ". Controllers and disks are not checked, because that needs Describe on the cluster"),
            problems = health.Problems.Except(denied),
            brokers = health.Brokers.OrderBy(static it => it.Id.Value).Select(it => new
            {
                id = it.Id.Value,
                address = $"{it.Address}",
                it.Rack,
                it.IsFenced,
                isSilent = silent.Contains(it.Id),
                leaders = partitions.Count(one => one.Leader == it.Id),
                replicas = partitions.Count(one => one.Replicas.Contains(it.Id.Value)),
            }),
        });
    }

    public async Task Quorum()
    {
        var result = await session.Run(
            static it => new Admin(it).DescribeQuorum(WebCall.TimeoutMs), call.Cancel);
        if (result.Value is not { } quorum)
        {
            var problem = HealthRules.OfQuorum(result).Single();
            throw new CommandException($"{problem.Words}. {problem.Fix}.") { Error = result.Error };
        }
        var end = quorum.Voters.Max(static it => it.LogEnd.Value);
        await call.Respond(new
        {
            leader = quorum.Leader.Value,
            epoch = quorum.Epoch.Value,
            highWatermark = quorum.HighWatermark.Value,
            replicas = quorum.Voters.Concat(quorum.Observers).Select((it, index) => new
            {
                id = it.Id.Value,
                role = it.Id == quorum.Leader ? "leader" : index < quorum.Voters.Count ? "voter" : "observer",
                lag = it.LogEnd == Offset.None ? (long?)null : end - it.LogEnd.Value,
                it.LastCaughtUpMs,
                isBehind = HealthRules.IsBehind(quorum, it),
            }),
        });
    }

    public async Task Disks()
    {
        var cluster = await session.Query(
            static it => it.DescribeCluster(WebCall.TimeoutMs, withFenced: true), call.Cancel);
        var disks = await Task.WhenAll(cluster.Brokers.OrderBy(static it => it.Id.Value).Select(DisksOf));
        await call.Respond(disks.SelectMany(static it => it));
    }

    public async Task Reassignments()
    {
        var queries = new ReplicaQueries(session, call.Cancel);
        var running = (await queries.Running()).Values.OrderBy(static it => it.Partition).ToList();
        var stored = await queries.Stored(running.SelectMany(static it => it.Replicas));
        await call.Respond(running.Select(it => new
        {
            it.Partition.Topic,
            it.Partition.Partition,
            before = it.Replicas.Except(it.Adding),
            after = it.Replicas.Except(it.Removing),
            sizeBytes = it.Replicas.Max(id => SizeOf(it.Partition, id)),
            adding = it.Adding.Select(id => new { id, sizeBytes = SizeOf(it.Partition, id) }),
        }));

        long? SizeOf(TopicPartition partition, int broker) =>
            stored[(partition, broker)].Max(static it => (long?)it.Replica.SizeBytes);
    }

    /// <summary>Without a quorum, nobody can fence a dead broker.</summary>
    private Task<NodeId?> IdIfSilent(BrokerDescription broker) => session.Run<NodeId?>(
        async cluster =>
        {
            var outcome = await cluster.Send<MetadataResponse>(
                broker.Id, new MetadataRequest { Topics = [] }, new(ProbeMs) { OutlastsThrottling = true });
            return outcome.HasResponse ? null : broker.Id;
        },
        call.Cancel);

    private async Task<IEnumerable<object>> DisksOf(BrokerDescription broker)
    {
        var id = broker.Id.Value;
        var result =
            broker.IsFenced ? default : await new ReplicaQueries(session, call.Cancel).Directories(id);
        if (!result.IsOk)
        {
            var problem = broker.IsFenced ? "broker down" : ClientErrors.Words(result.Error, result.Message);
            return [new { broker = id, problem }];
        }
        return result.Value.Select(it => new
        {
            broker = id,
            it.Path,
            it.TotalBytes,
            it.UsableBytes,
            problem = it.Error != ErrorCode.None ? "offline"
                : HealthRules.OfSpace(it.Path, it.UsableBytes, it.TotalBytes) is null ? null
                : "almost full",
            replicas = it.Replicas.Count,
            sizeBytes = it.Replicas.Sum(static one => one.SizeBytes),
        });
    }
}
