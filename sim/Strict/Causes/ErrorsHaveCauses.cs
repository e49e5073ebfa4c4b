using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Coordinators;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that each error response has one of the causes that <see cref="ErrorCauses"/> lists for it. The
/// sender's retry would hide a needless error.
/// </summary>
internal sealed class ErrorsHaveCauses(
    Cluster cluster, Disturbances disturbances, Backlogs backlogs, DiskRefusals disks)
{
    public const string PromiseId = "E1";

    /// <summary>A change reaches all brokers in this time, and a client acts on an error.</summary>
    private const long NoticeMs = 1_500;

    /// <summary>A coordinator that loads reads the next piece of its log in this time.</summary>
    private const long LoadStepMs = 250;

    // When a sender first got an error code since the last move. A fetch tells only of its own partitions.
    private readonly Dictionary<(NodeId From, NodeId To, ApiKey Api, string Subject), Instant> _toldAt = [];
    private readonly HashSet<NodeId> _failedProducers = [];
    private readonly bool _mayEvictSessions = cluster.Plan.MayEvictSessions;

    public void OnResponse(ServedCall call)
    {
        if (call.Errors.Count == 0)
        {
            return;
        }
        var present = CausesOf(call);
        foreach (var error in call.Errors)
        {
            if (!disturbances.IsOrderly(call.Sender) && !ErrorCauses.CannotBeProvoked(error))
            {
                cluster.World.Promises.Count(PromiseId, Excuse.Provoked);
                continue;
            }
            var causes = ErrorCauses.Of(call, error, disturbances.ClientOf(call.Sender)) & present;
            cluster.World.Promises.Count(PromiseId, ExcuseAmong(causes));
            if (causes == ErrorCause.None)
            {
                var words = $"{call} got {error.KafkaName()}, which no fault or operator explains";
                cluster.World.Fail(new BrokenPromise(PromiseId, words), call.Node);
            }
        }
        if (call.Api == ApiKey.Produce)
        {
            _failedProducers.Add(call.Sender);
        }
    }

    /// <summary>A node that closes a connection drops its waiting batches. E2 judges the closing.</summary>
    public void OnClosing(SimConnection connection)
    {
        if (connection.IsAccepted)
        {
            _failedProducers.Add(connection.RemoteNode);
        }
    }

    /// <summary>An error counts as judged if a cause of its own kind explains it.</summary>
    private static Excuse ExcuseAmong(ErrorCause causes) => causes switch
    {
        ErrorCause.Fault or ErrorCause.EarlierFault => Excuse.Fault,
        ErrorCause.Backlog or (ErrorCause.Backlog | ErrorCause.Fault) => Excuse.Backlog,
        _ => Excuse.None,
    };

    private ErrorCause CausesOf(ServedCall call)
    {
        var (sender, since) = (call.Sender, call.BeganAt);
        var isHit = !disturbances.IsQuietSince(since) || disturbances.WasTroubled(sender, since);
        var wasHit = isHit || disturbances.HinderedUntil != default
            || disturbances.TroubledUntil(call.Node) != default
            || disturbances.TroubledUntil(sender) != default;
        var hasDiskFailed =
            disks.HasFailedSince(call.Node, since.PlusMs(-Disturbances.SettleMs))
            || disks.IsAnyOffline(call.Node);
        return ErrorCause.Protocol
            | If(isHit, ErrorCause.Fault)
            | If(wasHit, ErrorCause.EarlierFault)
            | If(hasDiskFailed, ErrorCause.DiskFault)
            | If(MeetsFullDisk(call), ErrorCause.FullDisk)
            | If(FollowsChange(call), ErrorCause.Change)
            | If(disturbances.HasDeletedRecords(call.Node), ErrorCause.Deletion)
            | If(_failedProducers.Contains(sender), ErrorCause.FailedProduce)
            | If(backlogs.ExcuseFor(call, since) != Excuse.None, ErrorCause.Backlog)
            | If(LeadersTakeRecords.WaitsForTheIsr(call), ErrorCause.SmallIsr)
            | If(HasMetShortTimeout(call), ErrorCause.ShortTimeout)
            | If(StoreNeeds.MeetsTrouble(cluster, call), ErrorCause.StoreFault)
            | If(StoreNeeds.IsBelowFollower(call), ErrorCause.Offloaded)
            | If(StoreNeeds.MissesDiscarded(cluster, call), ErrorCause.Discarded)
            | If(IsLoading(call), ErrorCause.Loading)
            | If(HasLimit(call), ErrorCause.Limit);

        static ErrorCause If(bool isSo, ErrorCause cause) => isSo ? cause : ErrorCause.None;
    }

    /// <summary>The node's clock may run a little fast.</summary>
    private bool HasMetShortTimeout(ServedCall call) =>
        WritesShareState(call)
        && call.Server.Setting("share.coordinator.write.timeout.ms", long.MaxValue)
            is < ResponsesArePrompt.ResponseMaxMs and var timeoutMs
        && cluster.World.Now.MsSince(call.BeganAt) >= timeoutMs * 9 / 10;

    private bool IsLoading(ServedCall call) =>
        disturbances.LoadingAt.TryGetValue(call.Node, out var at) && call.BeganAt.MsSince(at) <= LoadStepMs;

    private static bool WritesShareState(ServedCall call) => call.Request is DeleteGroupsRequest deletion
        ? deletion.GroupsNames.Exists(
            static name => name.StartsWith(SharePlan.GroupPrefix, StringComparison.Ordinal))
        : call.Api is (>= ApiKey.InitializeShareGroupState and <= ApiKey.ReadShareGroupStateSummary)
            or ApiKey.ShareAcknowledge or ApiKey.ShareFetch
            or ApiKey.AlterShareGroupOffsets or ApiKey.DeleteShareGroupOffsets;

    private bool MeetsFullDisk(ServedCall call) => call.Api is ApiKey.Produce or ApiKey.AlterReplicaLogDirs
        && call.Server.Node.Disks.Any(static disk => disk.Volume.WasCrowded)
        && disturbances.WasTroubled(call.Node, call.BeganAt);

    private bool FollowsChange(ServedCall call)
    {
        if (call.BeganAt.MsSince(disturbances.ChangedAt) <= NoticeMs || IsPreparing(call))
        {
            return true;
        }
        var parts = (call.Request as FetchRequest)?.Topics.SelectMany(static topic => topic.Partitions) ?? [];
        var subject = string.Concat(parts.Select(static it => $"{it.Partition},")) + call.Errors[0];
        var key = (call.Sender, call.Node, call.Api, subject);
        if (_toldAt.GetValueOrDefault(key) < disturbances.MovedAt)
        {
            _toldAt[key] = cluster.World.Now;
        }
        return call.BeganAt.MsSince(_toldAt.GetValueOrDefault(key)) <= NoticeMs;
    }

    /// <summary>
    /// Whether the broker switches a log to another directory, or a coordinator's topic does not exist yet.
    /// </summary>
    private bool IsPreparing(ServedCall call)
    {
        if (call.Request is FindCoordinatorRequest request)
        {
            var topic = request.KeyType switch
            {
                0 => GroupCoordinator.Topic,
                1 => TransactionCoordinator.Topic,
                _ => ShareCoordinator.Topic,
            };
            return cluster.Oracles.NewestMetadata.Topic(topic) is null;
        }
        return disturbances.IsAnyLogLocked;
    }

    private bool HasLimit(ServedCall call) => call.Api switch
    {
        ApiKey.Fetch => _mayEvictSessions,
        ApiKey.Produce => cluster.Plan.Clients.Any(static client => client is TunerPlan),
        _ => cluster.Plan.Clients.Any(static client => client is AccessAdminPlan { LimitsRates: true }),
    };
}
