using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Settings;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Metadata;

/// <summary>
/// The broker's side of its lifecycle (KIP-631). It registers, sends heartbeats, reports failed log
/// directories, and requests a controlled shutdown.
/// </summary>
internal sealed class BrokerMembership(
    IShard shard,
    BrokerIdentity self,
    ClusterMetadata metadata,
    ControllerLink controller,
    IReadOnlyList<LogDirectory> directories)
    : IWork, ILogDirectoryListener, IMetadataWatcher
{
    private const long RetryMs = 100;
    private const long SilenceMaxMs = 1_500;       // most controller elections finish within this time
    private const long PatienceMs = 3_000;         // registration wait before warning the operator
    private const int OrdinaryStartSessions = 3;   // nodes that start together find each other in this time

    private readonly long _heartbeatMs = self.HeartbeatMs;
    private long _epoch;
    private LeaderEpoch _reportedIn = LeaderEpoch.None;    // quorum epoch of the last known controller
    private TimerId _timer;
    private List<Uuid>? _cordoned;    // as in the last heartbeat
    private bool _isLeaving;
    private bool _isBeating;
    private bool _isHeartbeatDue;    // send another heartbeat right after the one in flight

    /// <summary>Called when a registration has waited for a controller unusually long.</summary>
    public Action? ControllerAwaited { get; init; }

    /// <summary>Called when another process keeps running on copies of this broker's directories.</summary>
    internal Action? CopyFound { get; init; }

    /// <summary>Called with the controller if it knows a later run than the directories do.</summary>
    internal Action<NodeId>? OlderFound { get; init; }

    /// <summary>Called with the controller if the directories know a later run than it does.</summary>
    internal Action<NodeId>? NewerFound { get; init; }

    /// <summary>Called with the time at which an accepted heartbeat was sent.</summary>
    internal Action<Instant>? SessionRenewed { get; init; }

    /// <summary>Adds to a registration which records the broker has kept.</summary>
    internal Action<BrokerRegistrationRequest>? AddEvidence { get; init; }

    /// <summary>Adds to a heartbeat what is slow or damaged.</summary>
    internal Action<BrokerHeartbeatRequest>? AddSickness { get; set; }

    internal Action<BrokerHeartbeatResponse>? Answered { get; set; }

    /// <summary>Describes the logs of the partitions without a leader.</summary>
    internal Func<List<BrokerHeartbeatRequestLogEnd>>? LogEnds { get; init; }

    /// <summary>The broker epoch at which the directories were shut down or copied; otherwise -1.</summary>
    internal long StoredEpoch { get; set; } = -1;

    /// <summary>
    /// For copies of a running broker's directories, the end of their metadata log; otherwise 0. They have
    /// seen each registration below it, also if the broker has failed to save that epoch.
    /// </summary>
    internal long CopiedEnd { get; init; }

    /// <summary>Whether cordoned.log.dirs names a directory now (KIP-1066).</summary>
    internal Func<LogDirectory, bool> IsCordoned { get; init; } = static _ => false;

    /// <summary>True if the metadata shows this incarnation as registered and unfenced.</summary>
    public bool IsActive =>
        metadata.Image.Broker(self.Id) is { IsFenced: false } known && known.Epoch == _epoch;

    /// <summary>
    /// True if another process with copies of the same log directories has registered under this broker id
    /// and is unfenced.
    /// </summary>
    public bool IsReplaced => Other is { IsFenced: false };

    /// <summary>
    /// A newer registration of this broker id by another incarnation; null if there is none. It may come from
    /// the delayed request of a dead process.
    /// </summary>
    private BrokerImage? Other => metadata.Image.Broker(self.Id) is { } known
        && known.Epoch > _epoch
        && known.IncarnationId != self.Incarnation
            ? known
            : null;

    /// <summary>
    /// Registers the broker, which starts fenced, and retries on transient errors. Returns null on success;
    /// otherwise an error message.
    /// </summary>
    public async EngineTask<string?> Register(long previousEpoch)
    {
        var (isTold, unusualAt) = (false, shard.Now.PlusMs(OrdinaryStartSessions * self.TimeoutMs));
        var rival = new RivalWatch(shard, self.Id);
        if (shard.Trace.IsListening)
        {
            shard.Trace.Emit(new BrokerRegistering(self.Incarnation, previousEpoch));
        }
        while (metadata.Problem is null)
        {
            var request = Registration(previousEpoch);
            AddEvidence?.Invoke(request);
            var response = await controller.Ask<BrokerRegistrationResponse>(
                request, Math.Min(self.TimeoutMs, PatienceMs));
            if (response is null && !isTold)
            {
                isTold = true;
                shard.Trace.Emit(new ControllerAwaited(controller.Controllers));
            }
            if (response is null && shard.Now >= unusualAt)
            {
                unusualAt = Instant.Never;
                ControllerAwaited?.Invoke();
            }
            if (response is { ErrorCode: ErrorCode.None })
            {
                _epoch = response.BrokerEpoch;
                // The broker epoch is the offset of the registration record. Wait until that offset is
                // applied. The image may never show the registration, because the next record may remove it.
                await metadata.Until(() => metadata.Image.AppliedEnd.Value > _epoch);
                await IncarnationFile.Begin(shard, directories, _epoch);
                break;
            }
            if (response is { ErrorCode: ErrorCode.DuplicateBrokerRegistration })
            {
                OnIdTaken(rival, response);
            }
            if (response is not null && Refusal(response.ErrorCode) is { } refusal)
            {
                return refusal;
            }
            await shard.Delay(RetryMs);
        }
        return metadata.Problem;
    }

    /// <summary>
    /// Starts the heartbeats and completes when the broker is unfenced. Returns false if the metadata log
    /// fails first.
    /// </summary>
    public async EngineTask<bool> Join()
    {
        foreach (var directory in directories)
        {
            directory.Listen(this);
            directory.Room.Changed = () => shard.Post(this, 0);
        }
        metadata.Watch(this);
        _reportedIn = metadata.Epoch;
        HeartbeatNow();
        return await metadata.Until(() => IsActive);
    }

    /// <summary>
    /// Requests a controlled shutdown and waits until the controller allows it, at most for one session
    /// timeout. Gives up sooner if no controller responds, as when the whole cluster is stopping.
    /// </summary>
    public async EngineTask Leave()
    {
        _isLeaving = true;
        var deadline = shard.Now.PlusMs(self.TimeoutMs);
        var heard = shard.Now;    // last controller response; the known controller may be dead
        while (metadata.Problem is null && shard.Now < deadline && shard.Now.MsSince(heard) < SilenceMaxMs)
        {
            var response = await Beat(SilenceMaxMs / 2);
            if (response is { ShouldShutDown: true } or { ErrorCode: not ErrorCode.None })
            {
                return;
            }
            heard = response is null ? heard : shard.Now;
            await shard.Delay(RetryMs);
        }
    }

    /// <summary>
    /// Sends a heartbeat to a new controller at once, because a controller elects only brokers that have
    /// contacted it.
    /// </summary>
    void IMetadataWatcher.OnChanged(IReadOnlyCollection<Uuid> topics)
    {
        if (metadata.Controller != NodeId.None && metadata.Epoch != _reportedIn)
        {
            _reportedIn = metadata.Epoch;
            HeartbeatNow();
        }
        else if (!(Cordoned() ?? []).SequenceEqual(_cordoned ?? []))
        {
            HeartbeatNow();
        }
    }

    /// <summary>Runs when the next heartbeat is due, or the room of a disk has changed.</summary>
    void IWork.Run(long token) => HeartbeatNow();

    void ILogDirectoryListener.OnFailed(LogDirectory directory) => HeartbeatNow();

    /// <summary>A broker with directories of its own waits on, because it may be a successor.</summary>
    private void OnIdTaken(RivalWatch rival, BrokerRegistrationResponse response)
    {
        if (response.OtherEpoch >= 0)
        {
            OnOtherMoment(response.OtherEpoch);
            return;
        }
        rival.OnRefused(response.HeartbeatCount);
        var registered = metadata.Image.Broker(self.Id)?.Directories ?? [];
        if (rival.IsRunning && registered.Intersect(Working()).Any())
        {
            CopyFound?.Invoke();
        }
    }

    private void OnOtherMoment(long registeredEpoch)
    {
        if (StoredEpoch < 0 || StoredEpoch > registeredEpoch)
        {
            NewerFound?.Invoke(metadata.Controller);
        }
        else if (registeredEpoch < CopiedEnd)
        {
            StoredEpoch = -1;
        }
        else
        {
            OlderFound?.Invoke(metadata.Controller);
        }
    }

    /// <summary>Returns the message for a fatal registration error; null for a retriable error.</summary>
    private string? Refusal(ErrorCode error) => error switch
    {
        ErrorCode.InconsistentClusterId =>
            "the controllers belong to another cluster; check controller.quorum.voters, or, where the log "
                + "directories are new, prepare them with `testbed format --cluster-id ID`",
        ErrorCode.InvalidRegistration when Working().Exists(DirectoryIds.IsReserved) =>
            "a log directory has a reserved id; format it anew, with an id from `testbed random-uuid`",
        ErrorCode.InvalidRegistration =>
            "another broker has registered the same log directories; if they are copies, give one "
            + "broker new directories",
        ErrorCode.UnsupportedVersion =>
            (self.HasObjectStore ? "" : "if topics are tiered, set remote.log.storage.url. Otherwise ")
                + "this release does not support the cluster's metadata.version; use a newer release",
        ErrorCode.PolicyViolation =>
            $"clients must log in, but whoever reaches the listener of controller {metadata.Controller} can "
                + $"act as a node. {OpenControllers.Advice}",
        ErrorCode.InvalidRequest => $"node.id={self.Id} cannot be registered",
        _ => null,
    };

    private BrokerRegistrationRequest Registration(long previousEpoch) => new()
    {
        BrokerId = self.Id.Value,
        ClusterId = self.ClusterId,
        IncarnationId = self.Incarnation,
        Rack = self.Rack,
        NeedsClosedControllers = self.NeedsClosedControllers,
        PreviousBrokerEpoch = previousEpoch,
        StoredBrokerEpoch = _epoch == 0 ? StoredEpoch : -1,    // only before the first registration
        LogDirs = Working(),
        Listeners =
        [
            .. self.Endpoints.Select(static endpoint => new BrokerRegistrationRequestListener
            {
                Name = endpoint.ListenerName,
                Host = endpoint.Address.Host,
                Port = (ushort)endpoint.Address.Port,
                SecurityProtocol = endpoint.SecurityProtocol,
            }),
        ],
        Features =
        [
            .. Ranges().Select(static feature => new BrokerRegistrationRequestFeature
            {
                Name = feature.Name,
                MinSupportedVersion = feature.Lowest,
                MaxSupportedVersion = feature.Highest,
            }),
        ],
    };

    private List<FeatureRange> Ranges()
    {
        var ranges = self.FeatureRanges.ToList();
        if (directories.Any(static one => one.Disk.IgnoresCase))
        {
            ranges.Add(new FeatureRange(Features.IgnoresCase, 0, 1));
        }
        if (self.HasObjectStore)
        {
            ranges.Add(Features.OfTieredStorage);
            ranges.Add(Features.OfStoreLedger);
        }
        return ranges;
    }

    private List<Uuid> Working() => WorkingWith(static _ => true);

    private List<Uuid> WorkingWith(Func<DiskRoom, bool> matches) =>
    [
        .. directories.Where(directory => !directory.IsOffline && matches(directory.Room))
            .Select(static directory => directory.Id).Order(),
    ];

    /// <summary>Returns null, which changes nothing, if the broker has no cordon to set or to lift.</summary>
    private List<Uuid>? Cordoned()
    {
        var ids = directories.Where(directory => !directory.IsOffline && IsCordoned(directory))
            .Select(static directory => directory.Id).Order().ToList();
        var isNeeded = ids.Count > 0 || metadata.Image.Broker(self.Id) is { CordonedDirectories.Count: > 0 };
        var isSupported = MetadataVersions.LevelOf(metadata.Image) >= MetadataVersions.WithCordons;
        return isNeeded && isSupported ? ids : null;
    }

    private void HeartbeatNow()
    {
        if (_isBeating)
        {
            _isHeartbeatDue = true;
        }
        else if (!_isLeaving)
        {
            _isBeating = true;
            _ = KeepSession();
        }
    }

    private async EngineTask KeepSession()
    {
        do
        {
            _isHeartbeatDue = false;
            var sentAt = shard.Now;
            var response = await Beat(self.TimeoutMs);
            if (response is { ErrorCode: ErrorCode.StaleBrokerEpoch })
            {
                await RegisterAgain();
            }
            else if (response is { ErrorCode: ErrorCode.None } && !(response.IsFenced && IsActive))
            {
                SessionRenewed?.Invoke(sentAt);    // not if the broker has missed that it was fenced
                Answered?.Invoke(response);
            }
        }
        while (_isHeartbeatDue && !_isLeaving);
        _isBeating = false;
        shard.Cancel(_timer);
        _timer = shard.SetTimer(shard.Now.PlusMs(_heartbeatMs), this, 0);
    }

    /// <summary>
    /// Registers again after this broker was unregistered or its registration was superseded. A competing
    /// process first gets time to become unfenced, which shows that it is alive.
    /// </summary>
    private async EngineTask RegisterAgain()
    {
        if (Other is not null)
        {
            shard.Trace.Mark("registration-superseded");
            await shard.Delay(shard.Knobs.OtherBrokerJoinsMs);
        }
        if (!IsReplaced)
        {
            _ = await Register(Other?.Epoch ?? _epoch);
        }
    }

    private EngineTask<BrokerHeartbeatResponse?> Beat(long timeoutMs)
    {
        _cordoned = Cordoned();
        var request = new BrokerHeartbeatRequest
        {
            BrokerId = self.Id.Value,
            BrokerEpoch = _epoch,
            CurrentMetadataOffset = metadata.Image.AppliedEnd.Value - 1,
            WantShutDown = _isLeaving,
            CordonedLogDirs = _cordoned,
            LogEnds = LogEnds?.Invoke(),
            FullLogDirs = WorkingWith(static room => !room.Admits(SpaceUse.Records)),
            ScarceLogDirs = WorkingWith(static room => room.IsScarce),
            OfflineLogDirs =
            [
                .. directories.Where(static directory => directory.IsOffline)
                    .Select(static directory => directory.Id).Order(),
            ],
        };
        AddSickness?.Invoke(request);
        return controller.Ask<BrokerHeartbeatResponse>(request, timeoutMs);
    }
}
