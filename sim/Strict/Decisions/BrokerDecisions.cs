using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>
/// The model of registrations, heartbeats, controlled shutdowns and blocks of producer ids.
/// </summary>
internal static class BrokerDecisions
{
    public static void Judge(JudgedStep step)
    {
        switch (step.Request, step.Response)
        {
            case (BrokerRegistrationRequest request, BrokerRegistrationResponse response):
                Judge(step, request, response);
                break;
            case (BrokerHeartbeatRequest request, BrokerHeartbeatResponse response)
                when IsCurrent(step, request.BrokerId, request.BrokerEpoch, response.ErrorCode):
                Judge(step, request, response);
                break;
            case (AllocateProducerIdsRequest request, AllocateProducerIdsResponse block)
                when IsCurrent(step, request.BrokerId, request.BrokerEpoch, block.ErrorCode):
                step.Require(
                    block.ProducerIdStart >= step.Before.NextProducerId
                        && block.ProducerIdStart + block.ProducerIdLen == step.After.NextProducerId,
                    "a block of producer ids must be new and recorded");
                break;
            case (ControllerRegistrationRequest request, ControllerRegistrationResponse response)
                when response.ErrorCode == ErrorCode.None:
                Judge(step, request);
                break;
            case (UnregisterBrokerRequest { BrokerId: var id }, UnregisterBrokerResponse response):
                var isUnknown = step.Before.Broker(new NodeId(id)) is null;
                if (step.Expect(response.ErrorCode, (isUnknown, ErrorCode.BrokerIdNotRegistered)))
                {
                    step.Require(step.After.Broker(new NodeId(id)) is null, "the broker must be removed");
                    RequireDistrust(step, id);
                }
                break;
            default:
                break;
        }
    }

    /// <summary>
    /// Requires that exactly the requests of an outdated broker epoch are refused, without an effect.
    /// </summary>
    public static bool IsCurrent(JudgedStep step, int broker, long epoch, ErrorCode error)
    {
        var isStale = step.Before.Broker(new NodeId(broker))?.Epoch != epoch;
        step.Require(!isStale || !step.HasRecords, "a stale broker epoch must change nothing");
        return step.Expect(error, (isStale, ErrorCode.StaleBrokerEpoch));
    }

    private static void Judge(JudgedStep step, ControllerRegistrationRequest request)
    {
        var stored = step.After.Controllers.FirstOrDefault(it => it.ControllerId == request.ControllerId);
        step.Require(
            stored?.IncarnationId == request.IncarnationId
                && stored.EndPoints.Select(static it => (it.Name, it.Host, it.Port))
                    .SequenceEqual(request.Listeners.Select(static it => (it.Name, it.Host, it.Port)))
                && stored.Features.Select(
                    static it => (it.Name, it.MinSupportedVersion, it.MaxSupportedVersion))
                    .SequenceEqual(request.Features.Select(
                        static it => (it.Name, it.MinSupportedVersion, it.MaxSupportedVersion))),
            "the controller's registration must be stored");
    }

    private static void Judge(
        JudgedStep step, BrokerRegistrationRequest request, BrokerRegistrationResponse response)
    {
        var (id, previous, error) = (request.BrokerId, request.PreviousBrokerEpoch, response.ErrorCode);
        var known = step.Before.Broker(new NodeId(id));
        var isSame = known?.IncarnationId == request.IncarnationId;
        var hasOwnDisks = known?.Directories.Any(request.LogDirs.Contains) == false;
        var isRival = known is { IsShuttingDown: false } && !isSame
            && (hasOwnDisks || previous != known.Epoch);
        var hasMoved = known?.Endpoints.Any(old => request.Listeners.TrueForAll(
            listener => listener.Host != old.Address.Host))
            ?? step.Before.PartitionsOn(new NodeId(id)).Count > 0;
        var isAlive = known is { IsFenced: false } && step.IsConfirmed(id)
            && step.Now.MsSince(step.Term.SilentSince(id)) < step.Term.SessionMs / 4;
        var isCopy =
            step.Before.Brokers.Any(it => it != known && it.Directories.Any(request.LogDirs.Contains));
        step.Require(
            response.OtherEpoch < 0 || request.StoredBrokerEpoch != known?.Epoch,
            "directories of the registered broker epoch are not from another moment");
        if (!step.Expect(
            error,
            (request.ClusterId.Length == 0, ErrorCode.InconsistentClusterId),
            (request.LogDirs.Count == 0 || isCopy, ErrorCode.InvalidRegistration),
            (request.Features.Count == 0, ErrorCode.UnsupportedVersion),
            (isRival && ((isAlive && hasOwnDisks) || error == ErrorCode.DuplicateBrokerRegistration),
                ErrorCode.DuplicateBrokerRegistration),
            (hasMoved && error != ErrorCode.None, ErrorCode.BrokerNotAvailable)))
        {
            return;
        }
        var made = step.After.Broker(new NodeId(id));
        step.Require(
            made is not null && made.Directories.SequenceEqual(request.LogDirs)
                && (made.Epoch, made.IncarnationId, made.Rack, made.IsFenced, made.IsShuttingDown)
                == (response.BrokerEpoch, request.IncarnationId, request.Rack, !isSame || known!.IsFenced,
                    isSame && known!.IsShuttingDown),
            "the registration must be stored, and only a new incarnation starts fenced");
        step.Doubted = previous == known?.Epoch ? -1 : id;
        var isRepeated = previous >= 0 && step.Term.PreviousEpochs.GetValueOrDefault(id, -1) == previous;
        if (isSame ? previous < 0 && known!.IsFenced : step.Doubted == id && !isRepeated)
        {
            RequireDistrust(step, id);
        }
        (step.Term.Contacts[id], step.Term.PreviousEpochs[id]) = ((step.Now, -1), previous);
        step.Term.RelievedAt.Remove(id);
        step.Term.Room.OnRegistered(id);
        step.Term.Sickness.OnRegistered(id);
    }

    private static void RequireDistrust(JudgedStep step, int id)
    {
        step.Doubted = id;
        step.Require(
            !ImageFacts.HasElr(step.After)
                || !PartitionsOf(step.After).Any(it => it.Isr.Contains(id) || it.Elr.Contains(id)),
            $"broker {id} may have lost records, so it must leave each ISR and ELR");
    }

    private static void Judge(
        JudgedStep step, BrokerHeartbeatRequest request, BrokerHeartbeatResponse response)
    {
        var id = new NodeId(request.BrokerId);
        var (before, after) = (step.Before.Broker(id)!, step.After.Broker(id)!);
        var working = before.Directories.Except(request.OfflineLogDirs).ToList();
        var isLeaving = request.WantShutDown || before.IsShuttingDown;
        step.Term.Contacts[id.Value] = (step.Now, request.CurrentMetadataOffset);
        step.Term.PreviousEpochs.Remove(id.Value);    // the broker has saved its new epoch
        step.Term.Room.OnHeartbeat(request);
        step.Term.Sickness.OnHeartbeat(step, request, response);
        JudgeHandOver(step, request);
        step.Require(
            (response.IsFenced, response.ShouldShutDown) == (after.IsFenced, isLeaving && after.IsFenced),
            "the response must tell the broker's state");
        step.Require(
            working.Count == 0 || after.Directories.SequenceEqual(working),
            "exactly the failed log directories must be removed");
        step.Require(
            after.CordonedDirectories.SequenceEqual(request.CordonedLogDirs ?? before.CordonedDirectories),
            "the cordoned directories must be stored");
        if (working.Count == 0 || request.WantFence
            || (before.IsFenced && (isLeaving || request.CurrentMetadataOffset < before.Epoch)))
        {
            step.Require(after.IsFenced, "the broker must be fenced");
        }
        else if (isLeaving)
        {
            JudgeShutdown(step, before, after);
        }
        else if (!before.IsFenced || request.CurrentMetadataOffset + 1 >= step.Before.AppliedEnd.Value)
        {
            step.Require(after.IsActive, "a broker that has caught up must be active");
        }
    }

    private static void JudgeHandOver(JudgedStep step, BrokerHeartbeatRequest request)
    {
        var (image, room, leader) = (step.After, step.Term.Room, request.BrokerId);
        var sickness = step.Term.Sickness;
        var mayHandOver = request.FullLogDirs.Count + request.DamagedLogs.Count > 0
            || request.RefusesLeadership
            || sickness.HasDemoted;
        foreach (var topic in mayHandOver ? image.Topics : [])
        {
            foreach (var it in topic.Partitions)
            {
                var hasSuccessor = it.Isr.Any(id =>
                    step.IsConfirmed(id)
                        && room.IsAmple(image, it, id) && !sickness.IsUnfit(topic.Id, it, id));
                var isJudged = it.Leader != NodeId.None
                    && (it.Leader.Value == leader || sickness.IsDemoted(it.Leader.Value));
                step.Require(
                    it.Leader.Value != leader || !room.IsFull(image, it, leader) || !hasSuccessor,
                    "a full leader must hand over to an in-sync replica with ample room");
                step.Require(
                    !isJudged || !sickness.IsUnfit(topic.Id, it, it.Leader.Value) || !hasSuccessor
                        || sickness.MayLoseRecords(topic.Id, it),
                    "a demoted, cordoned or damaged leader must hand over to a fit replica");
            }
        }
    }

    private static void JudgeShutdown(JudgedStep step, BrokerImage before, BrokerImage after)
    {
        var (id, term) = (before.Id, step.Term);
        if (!before.IsShuttingDown)
        {
            var isLeader = PartitionsOf(step.Before)
                .Any(it => it.Leader == id && after.Directories.Contains(it.DirectoryOf(id.Value)));
            term.RelievedAt[id.Value] = isLeader ? step.After.AppliedEnd.Value - 1 : -1;
        }
        var applied = step.After.Brokers.Where(static it => it.IsActive)
            .Select(it => term.Contacts.GetValueOrDefault(it.Id.Value, (default, -1)).Offset)
            .DefaultIfEmpty(long.MaxValue).Min();
        step.Require(after.IsShuttingDown, "the controlled shutdown must be recorded");
        step.Require(
            after.IsFenced
                ? applied >= term.RelievedAt.GetValueOrDefault(id.Value, -1)
                : applied + 1 < step.After.AppliedEnd.Value || !step.IsConfirmed(id.Value),
            "a broker may stop exactly when all active brokers know its successors");
    }

    private static IEnumerable<PartitionImage> PartitionsOf(MetadataImage image) =>
        image.Topics.SelectMany(static topic => topic.Partitions);
}
