using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Settings;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// Handles BrokerHeartbeat (KIP-631). Renews the broker's session, unfences the broker once it has caught up,
/// and drives its controlled shutdown.
/// </summary>
/// <remarks>
/// <code>
/// state          condition                         result
/// fenced         WantShutDown                      ShouldShutDown
///                caught up and not WantFence       unfenced
/// unfenced       WantFence                         fenced
///                WantShutDown                      shutting down; loses leaderships, leaves ISRs
/// shutting down  active brokers know new leaders   fenced, ShouldShutDown
/// </code>
/// </remarks>
internal static class BrokerHeartbeat
{
    public static BrokerHeartbeatResponse Respond(
        MetadataDraft draft, BrokerSessions sessions, BrokerHeartbeatRequest request, Instant now)
    {
        if (!BrokerEpochs.IsCurrent(draft.Image, request.BrokerId, request.BrokerEpoch))
        {
            return new BrokerHeartbeatResponse { ErrorCode = ErrorCode.StaleBrokerEpoch };
        }
        var id = new NodeId(request.BrokerId);
        var before = sessions.Of(draft.Image.Broker(id)!);
        var session = before with
        {
            LastContact = now,
            AppliedOffset = new Offset(request.CurrentMetadataOffset),
            IsUnheard = false,
            Follows = -1,
            HeartbeatCount = before.HeartbeatCount + 1,
            FullDirectories = request.FullLogDirs,
            ScarceDirectories = request.ScarceLogDirs,
            Logs = request.LogEnds is [_, ..] ? LogsOf(request, before, now, draft.Settings) : null,
            OmitsLogs = request.LogEnds is null,
            DamagedLogs =
                request.DamagedLogs.Select(static it => (it.TopicId, it.PartitionIndex)).ToHashSet(),
            RefusesLeadership = request.RefusesLeadership,
            EarlyAckTopics = request.EarlyAckTopics,
            HasStoppedEarlyAcks = request.HasStoppedEarlyAcks,
        };
        // A new controller counts the broker of its own process as heard before any heartbeat.
        var isNews = !sessions.HasHeard(id)
            || (before.AppliedOffset == Offset.None && !draft.Image.Broker(id)!.IsFenced);
        var isCaughtUp = session.AppliedOffset >= session.RegisteredAt;
        if (request.CordonedLogDirs is { } cordoned
            && !cordoned.SequenceEqual(draft.Image.Broker(id)!.CordonedDirectories))
        {
            BrokerStanding.Cordon(draft, draft.Image.Broker(id)!, cordoned);
        }
        var hasDirectory = DropDirectories(draft, id, request);

        // Store the session only now, because it makes the broker electable. Recording cordoned or failed
        // directories above runs elections, which must not pick a replica in a failed directory.
        sessions.Put(id, session);
        var mayStop = Move(draft, sessions, request, isCaughtUp && hasDirectory);
        if (isNews)
        {
            PartitionChanges.Settle(draft, [id]);    // elections may have waited for this first heartbeat
        }
        PartitionChanges.Settle(draft, request.LogEnds ?? []);
        Relieve(draft, request, now);
        if (mayStop)
        {
            sessions.End(id);
        }
        return new BrokerHeartbeatResponse
        {
            IsCaughtUp = isCaughtUp,
            IsFenced = draft.Image.Broker(id)!.IsFenced,
            ShouldShutDown = mayStop,
            DemotedBroker = sessions.Sick.Current is [var worst, ..] ? worst.Broker : -1,
            OtherDemotedBrokers = [.. sessions.Sick.Current.Skip(1).Select(static it => it.Broker)],
        };
    }

    private static void Relieve(MetadataDraft draft, BrokerHeartbeatRequest request, Instant now)
    {
        if (draft.Settings.File.Get(Setting.Controller.DemotionEnable))
        {
            draft.Sessions.Sick.OnHeartbeat(request, draft.Image, now);
        }
        if (request.FullLogDirs.Count > 0)
        {
            FullLeaders.Relieve(draft, new NodeId(request.BrokerId));
        }
        if (request.RefusesLeadership || request.DamagedLogs.Count > 0)
        {
            UnfitLeaders.Relieve(draft, new NodeId(request.BrokerId));
        }
        foreach (var demotion in draft.Sessions.Sick.Current)
        {
            UnfitLeaders.Relieve(draft, new NodeId(demotion.Broker));
        }
    }

    private static Dictionary<(Uuid, int), ReportedLog> LogsOf(
        BrokerHeartbeatRequest request, BrokerSession before, Instant now, ControllerSettings settings)
    {
        var logs = new Dictionary<(Uuid, int), ReportedLog>();
        foreach (var log in request.LogEnds!)
        {
            var known = before.Logs?.GetValueOrDefault((log.TopicId, log.PartitionIndex));
            var since = known?.Log.LeaderEpoch == log.LeaderEpoch ? known.Since : now;
            logs[(log.TopicId, log.PartitionIndex)] = new(request.BrokerId, log, since)
            {
                HasWaited = now.MsSince(since) >= settings.SessionTimeoutMs,
            };
        }
        return logs;
    }

    /// <summary>Moves the broker to its next state. Returns true if it may shut down.</summary>
    private static bool Move(
        MetadataDraft draft, BrokerSessions sessions, BrokerHeartbeatRequest request, bool mayTakePart)
    {
        var broker = draft.Image.Broker(new NodeId(request.BrokerId))!;
        var wantsToStop = request.WantShutDown || broker.IsShuttingDown;
        if (broker.IsFenced)
        {
            if (mayTakePart && !request.WantFence && !wantsToStop)
            {
                BrokerStanding.Unfence(draft, broker);
            }
            return wantsToStop;
        }
        if (request.WantFence)
        {
            BrokerStanding.Fence(draft, broker);
            return wantsToStop;
        }
        return wantsToStop && ShutDown(draft, sessions, broker);
    }

    /// <summary>
    /// Advances a controlled shutdown. Returns true once all brokers that are neither fenced nor shutting
    /// down know the new leaders.
    /// </summary>
    private static bool ShutDown(MetadataDraft draft, BrokerSessions sessions, BrokerImage broker)
    {
        if (!broker.IsShuttingDown)
        {
            var isLeader = BrokerStanding.LeadsAny(draft.Image, broker.Id);
            BrokerStanding.BeginShutdown(draft, broker);
            var relievedAt = isLeader ? draft.NextOffset - 1 : Offset.None;
            sessions.Put(broker.Id, sessions.Of(broker) with { RelievedAt = relievedAt });
        }
        if (!sessions.HaveApplied(draft.Image, sessions.Of(broker).RelievedAt))
        {
            return false;
        }
        BrokerStanding.Fence(draft, broker);
        return true;
    }

    /// <summary>
    /// Records the broker's offline log directories. If no directory is left online, fences the broker and
    /// returns false.
    /// </summary>
    private static bool DropDirectories(MetadataDraft draft, NodeId id, BrokerHeartbeatRequest request)
    {
        var broker = draft.Image.Broker(id)!;
        var working = broker.Directories.Except(request.OfflineLogDirs).ToList();
        if (working.Count == broker.Directories.Count)
        {
            return true;
        }
        if (working.Count > 0)
        {
            BrokerStanding.KeepDirectories(draft, broker, working);
            return true;
        }
        if (!broker.IsFenced)
        {
            BrokerStanding.Fence(draft, broker);
        }
        return false;
    }
}
