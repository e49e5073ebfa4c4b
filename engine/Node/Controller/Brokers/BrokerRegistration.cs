using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// Handles BrokerRegistration (KIP-631). A newly registered broker is fenced until it has caught up. An
/// incarnation's broker epoch is the offset of its first registration, and does not change when it registers
/// again (KAFKA-16952).
/// </summary>
/// <remarks>
/// <para>
/// A new incarnation is refused while the registered one has a session, or is connected. A restarted broker
/// with the same directory ids need not wait that long if one of the next three facts shows that the old
/// process has ended.
/// </para>
/// <para>
/// The new process knows the last broker epoch, after a clean shutdown or from the very same files.
/// </para>
/// <para>
/// The broker's port has refused a connection, or the broker's connection to the controller has been closed
/// for a second.
/// </para>
/// <para>
/// The node is also a voter, and its address has shown that the process has changed.
/// </para>
/// <para>
/// A refusal tells how many heartbeats the registered process has sent. If that count grows by three, the
/// registered process is alive, and the refused one knows that it is a copy.
/// </para>
/// <para>
/// A broker with a new address registers only when each unfenced broker has contacted this controller, which
/// keeps a clone away from its original's brokers. So does an unregistered broker that still has replicas,
/// because its old address is unknown.
/// </para>
/// </remarks>
internal static class BrokerRegistration
{
    public static BrokerRegistrationResponse Respond(
        MetadataDraft draft, BrokerSessions sessions, BrokerRegistrationRequest request, Instant now)
    {
        var id = new NodeId(request.BrokerId);
        var known = draft.Image.Broker(id);
        var refusal = Refusal(draft, request);
        if (refusal != ErrorCode.None)
        {
            return new BrokerRegistrationResponse { ErrorCode = refusal };
        }
        if (IsTaken(draft, sessions, request, now))
        {
            return new BrokerRegistrationResponse
            {
                ErrorCode = ErrorCode.DuplicateBrokerRegistration,
                HeartbeatCount = sessions.Of(known!).HeartbeatCount,
            };
        }
        if (known is not null && IsOfOtherMoment(known, sessions, request))
        {
            return new BrokerRegistrationResponse
            {
                ErrorCode = ErrorCode.DuplicateBrokerRegistration,
                OtherEpoch = known.Epoch,
            };
        }
        if (MayBeInClone(draft.Image, sessions, request))
        {
            return new BrokerRegistrationResponse { ErrorCode = ErrorCode.BrokerNotAvailable };
        }
        var record = Record(request);
        var registeredAt = draft.NextOffset;
        var wasClean = WasClean(known, sessions, request);
        record.CopiedAtEpoch = wasClean ? -1 : request.StoredBrokerEpoch;
        sessions.Put(id, new BrokerSession(now, Offset.None, registeredAt)
        {
            Follows = wasClean ? request.PreviousBrokerEpoch : -1,
        });
        if (known is not null && known.IncarnationId == request.IncarnationId)
        {
            record.BrokerEpoch = known.Epoch;
            record.Fenced = known.IsFenced;
            record.CopiedAtEpoch = known.CopiedAtEpoch;
            record.InControlledShutdown = known.IsShuttingDown;
            draft.Add(record);
            // The same incarnation registers again if its directories changed, or if it finds that it has
            // lost records while it is still fenced.
            var hasLost = known.IsFenced && request.PreviousBrokerEpoch < 0;
            PartitionChanges.Settle(draft, [id], areUnreliable: hasLost, new KeptRecords(request, known));
        }
        else
        {
            record.BrokerEpoch = registeredAt.Value;
            draft.Add(record);
            PartitionChanges.Settle(draft, [id], areUnreliable: !wasClean, new KeptRecords(request, known));
        }
        return new BrokerRegistrationResponse { BrokerEpoch = record.BrokerEpoch };
    }

    /// <summary>
    /// True if PreviousBrokerEpoch shows that the broker lost no records. It must be the last registered
    /// epoch, or the clean epoch that the last registration reported. The second case occurs if a process
    /// crashes after registering but before saving its new epoch. In all other cases the broker may have lost
    /// unsynced records, so its replicas are no longer eligible leaders (KIP-966).
    /// </summary>
    private static bool WasClean(
        BrokerImage? known, BrokerSessions sessions, BrokerRegistrationRequest request) =>
        known is not null
        && request.PreviousBrokerEpoch >= 0
        && (request.PreviousBrokerEpoch == known.Epoch
            || request.PreviousBrokerEpoch == sessions.Of(known).Follows);

    /// <summary>
    /// True if the registered process may still run. Equal directory ids do not show that it has ended,
    /// because the request may come from a copy of its disks. Unlike in Kafka, a restarted broker need not
    /// wait for the old session to expire if there is other evidence.
    /// </summary>
    private static bool IsTaken(
        MetadataDraft draft, BrokerSessions sessions, BrokerRegistrationRequest request, Instant now)
    {
        var known = draft.Image.Broker(new NodeId(request.BrokerId));
        if (known is null || known.IncarnationId == request.IncarnationId || known.IsShuttingDown)
        {
            return false;
        }
        var hasSession = sessions.IsAlive(known.Id, now);
        if (!known.Directories.Intersect(request.LogDirs).Any())
        {
            return hasSession;
        }
        // A broker knows the last epoch only after a clean shutdown, or if it has locked the very same files.
        if (request.PreviousBrokerEpoch == known.Epoch)
        {
            return false;
        }
        // A broker that opens its logs sends no heartbeats yet, but it is connected. If it is neither
        // connected nor has saved its epoch, it has died during its start.
        var state = draft.Settings.StateOfProcess(known, request.IncarnationId);
        var maySend = hasSession && !WasClean(known, sessions, request);
        return state == ProcessState.Connected || (state == ProcessState.Unknown && maySend);
    }

    /// <summary>
    /// True if the broker has run since its directories were saved, or has run in a time that the metadata
    /// lacks. One of the two was then restored without the other. Older directories could turn a partition
    /// back, and newer metadata could delete the topic that a restore was to bring back.
    /// </summary>
    private static bool IsOfOtherMoment(
        BrokerImage known, BrokerSessions sessions, BrokerRegistrationRequest request)
    {
        var stored = request.StoredBrokerEpoch;
        var isOlder = stored >= 0 && stored < known.Epoch
            && stored != sessions.Of(known).Follows && stored != known.CopiedAtEpoch;
        var isNewer = long.Max(stored, request.PreviousBrokerEpoch) > known.Epoch;
        return (isOlder || isNewer) && known.IncarnationId != request.IncarnationId
            && known.Directories.Intersect(request.LogDirs).Any();
    }

    /// <summary>
    /// True if a broker has a new address while other brokers have not contacted this controller. The cluster
    /// may then be a clone, whose metadata still lists the running brokers of its original. The broker would
    /// fetch from those and send clients there, so it waits until they are fenced.
    /// </summary>
    private static bool MayBeInClone(
        MetadataImage image, BrokerSessions sessions, BrokerRegistrationRequest request) =>
        MayHaveMoved(image, request)
        && image.LiveBrokers.Any(other => other.Id.Value != request.BrokerId && !sessions.HasHeard(other.Id));

    /// <summary>A broker that was unregistered keeps its replicas, but its address is forgotten.</summary>
    private static bool MayHaveMoved(MetadataImage image, BrokerRegistrationRequest request) =>
        image.Broker(new NodeId(request.BrokerId)) is { } known
            ? !known.Endpoints.Select(static endpoint => endpoint.Address)
                .SequenceEqual(request.Listeners.Select(static it => new NetworkAddress(it.Host, it.Port)))
            : image.PartitionsOn(new NodeId(request.BrokerId)).Count > 0;

    private static ErrorCode Refusal(MetadataDraft draft, BrokerRegistrationRequest request)
    {
        if (request.ClusterId != draft.Settings.ClusterId)
        {
            return ErrorCode.InconsistentClusterId;
        }
        if (request.BrokerId < 0)
        {
            return ErrorCode.InvalidRequest;
        }
        if (request.IsMigratingZkBroker)
        {
            return ErrorCode.BrokerIdNotRegistered;
        }
        if (request.NeedsClosedControllers && draft.Settings.HasOpenListener)
        {
            return ErrorCode.PolicyViolation;
        }
        if (!HasOwnDirectories(draft.Image, request))
        {
            return ErrorCode.InvalidRegistration;
        }
        var ranges = request.Features.Select(static feature =>
            new FeatureRange(feature.Name, feature.MinSupportedVersion, feature.MaxSupportedVersion));
        return FeatureSupport.Missing(draft.Image, [.. ranges]) is null
            ? ErrorCode.None
            : ErrorCode.UnsupportedVersion;
    }

    /// <summary>
    /// Checks that the directory ids are valid and used by no other broker. A shared id means that a
    /// directory was copied (KIP-858).
    /// </summary>
    private static bool HasOwnDirectories(MetadataImage image, BrokerRegistrationRequest request) =>
        request.LogDirs.Count > 0
        && request.LogDirs.Distinct().Count() == request.LogDirs.Count
        && !request.LogDirs.Exists(DirectoryIds.IsReserved)
        && !image.Brokers.Any(broker =>
            broker.Id.Value != request.BrokerId && broker.Directories.Intersect(request.LogDirs).Any());

    private static RegisterBrokerRecord Record(BrokerRegistrationRequest request) => new()
    {
        BrokerId = request.BrokerId,
        IncarnationId = request.IncarnationId,
        EndPoints =
        [
            .. request.Listeners.Select(static listener => new RegisterBrokerRecordBrokerEndpoint
            {
                Name = listener.Name,
                Host = listener.Host,
                Port = listener.Port,
                SecurityProtocol = listener.SecurityProtocol,
            }),
        ],
        Features =
        [
            .. request.Features.Select(static feature => new RegisterBrokerRecordBrokerFeature
            {
                Name = feature.Name,
                MinSupportedVersion = feature.MinSupportedVersion,
                MaxSupportedVersion = feature.MaxSupportedVersion,
            }),
        ],
        Rack = request.Rack,
        Fenced = true,
        LogDirs = request.LogDirs,
    };
}
