using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Apis;
using Testbed.Node.Boot;
using Testbed.Node.Controller;
using Testbed.Node.Followers;
using Testbed.Node.Groups;
using Testbed.Node.Logs;
using Testbed.Node.Metadata;
using Testbed.Node.Placement;
using Testbed.Node.Quorum;
using Testbed.Node.Registry;
using Testbed.Node.Repairs;
using Testbed.Node.Requests;
using Testbed.Node.Serving;
using Testbed.Node.Settings;
using Testbed.Node.Shares;

namespace Testbed.Node;

/// <summary>Creates, starts and stops the components of a node's broker role.</summary>
internal sealed class BrokerServer(NodeContext node)
{
    private readonly ServedApis _served = new();
    private readonly List<int> _ports = [];
    private RequestServer? _server;
    private BrokerMembership? _membership;    // this field and those below are null before Start
    private PartitionLifecycle? _partitions;
    private BrokerParts? _parts;
    private LogManager? _logs;
    private Scrubber? _scrubber;
    private ReplicaDisputes? _disputes;

    /// <summary>The bound port of each listener, in the order of the listeners setting.</summary>
    public IReadOnlyList<int> Ports => _ports;

    /// <summary>True when another process has registered with this broker's id.</summary>
    public bool IsReplaced => _membership is { IsReplaced: true };

    public int ConnectionCount => _server?.ConnectionCount ?? 0;

    public bool IsServing => _server is { IsReady: true };

    public RegistryService? Registry => IsServing ? _parts!.Registry : null;

    public int ShareSessionCount => _parts?.Shares.Sessions.Count ?? 0;

    public IEnumerable<(string, long)> WaitingLetters => _parts?.Shares.Sessions.WaitingLetters ?? [];

    public IEnumerable<(ShareKey, ShareState)> Shares => _parts?.Shares.Coordinator.States ?? [];

    /// <summary>The reason why the broker does not serve its partitions; null if it does.</summary>
    public string? NotReady =>
        _membership is not { IsActive: true } ? "the controller has not admitted it to the cluster"
        : !IsServing ? "it is opening its partitions"
        : node.Self.Silence.IsDeposed ? "its disk is stalled"
        : null;

    public IEnumerable<NodeTrouble> Troubles =>
        [.. _partitions?.Troubles ?? [], .. _disputes?.Troubles ?? []];

    public IEnumerable<Group> Groups =>
        (_parts?.Groups.Loaded ?? []).SelectMany(static partition => partition.Groups.All);

    /// <summary>
    /// Binds the listeners. Requests wait until <see cref="Start"/> has completed. Returns an error message,
    /// or null on success.
    /// </summary>
    public string? Listen()
    {
        _server = new RequestServer(node, _served);
        return ListenerBinding.Bind(node, node.Settings.Listeners, _server, _ports);
    }

    /// <summary>Joins the cluster, opens the partitions and starts serving requests.</summary>
    /// <returns>An error message, or null on success.</returns>
    public async EngineTask<string?> Start(
        NodeStorage storage, BrokerIdentity self, ControllerLink controller, RefusedCopy copy)
    {
        var evidence = new DurabilityEvidence(node, storage.Directories, self.Incarnation);
        var leaderless = new LeaderlessLogs(node);
        _membership = new BrokerMembership(
            node.Shard, self, node.Metadata, controller, storage.Directories)
        {
            ControllerAwaited = _server!.RefuseWhileWaiting,
            CopyFound = copy.OnOriginalRunning,
            OlderFound = copy.OnOlder,
            NewerFound = copy.OnNewer,
            SessionRenewed = at => node.Self.Silence.OnSessionRenewed(at, self.TimeoutMs + self.HeartbeatMs),
            StoredEpoch = storage.StoredEpoch,
            CopiedEnd = storage.PreviousEpoch < 0 ? node.Quorum!.LogEnd.Value : 0,
            IsCordoned = node.IsCordoned,
            AddEvidence = evidence.AddTo,
            LogEnds = leaderless.Describe,
        };
        _partitions = new PartitionLifecycle(node, controller, storage.Directories) { Evidence = evidence };
        await evidence.Open();
        var rejection = await _membership.Register(storage.PreviousEpoch);
        if ((rejection ?? UnservedData.OfTopics(node.Image)) is { } problem)
        {
            return problem;
        }
        _server.StopRefusing();
        await _partitions.OpenAll();
        if (_partitions.HasLoss())
        {
            node.Shard.Trace.Mark("node.loss-found");
            if (await _membership.Register(previousEpoch: -1) is { } refusal)
            {
                return refusal;
            }
        }
        await evidence.Begin();
        await _partitions.Begin();
        ReportInHeartbeats(leaderless);
        var (sickness, repairs) = WatchSickness(storage.Directories);
        if (!await _membership.Join())
        {
            return node.Metadata.Problem;
        }
        await _partitions.Settle(Instant.Never);
        AddHandlers(new AdminContext(node, controller, _partitions)
        {
            Directories = storage.Directories,
            Scrubs = new ScrubJobs(node, _scrubber!, repairs, _disputes!),
        });
        new IsrReports(node, controller).Start();
        _logs = new LogManager(node, storage.Directories);
        _logs.Start();
        sickness.Start();
        repairs.Start();
        new ReplacedFiles(node).Start();
        _ = _scrubber!.Run();
        node.Tiers.Start(node.Self, controller);
        foreach (var directory in storage.All)
        {
            directory.Room.Checked = OnDiskChecked;
        }
        node.Security.OnCaughtUp();
        _server.BecomeReady();
        if (node.Shard.Trace.IsListening)
        {
            node.Shard.Trace.Emit(new NodeBooted(node.Settings.NodeId, _partitions.Count));
        }
        return null;
    }

    /// <summary>
    /// Performs a controlled shutdown. The broker serves requests until its leaderships have moved to other
    /// brokers. It then flushes all logs, the metadata log last.
    /// </summary>
    public async EngineTask Stop(MetadataQuorum quorum, DirectoryScrub files)
    {
        if (_logs is null)
        {
            _server!.Stop();
        }
        else
        {
            if (node.Settings.Values.Get(Setting.Controller.ControlledShutdownEnable))
            {
                await _membership!.Leave();
            }
            _server!.Stop();
            _parts!.Stop();
            var scrubbing = _scrubber!.Stop();
            node.Tiers.Stop();
            await _partitions!.StopCopying();
            await scrubbing;
            await files.Stop();
            await _logs.Stop(quorum);
        }
    }

    /// <summary>
    /// Returns the advertised endpoints. An advertised port of 0 is replaced by the bound port.
    /// </summary>
    public IReadOnlyList<BrokerEndpoint> Endpoints()
    {
        var endpoints = new List<BrokerEndpoint>();
        for (var i = 0; i < node.Settings.AdvertisedListeners.Count; i++)
        {
            var advertised = node.Settings.AdvertisedListeners[i];
            var port = advertised.Address.Port == 0 ? _ports[i] : advertised.Address.Port;
            endpoints.Add(new BrokerEndpoint(advertised.Name, advertised.Address with { Port = port })
            {
                SecurityProtocol = (short)node.Settings.Security.Of(advertised).Protocol,
            });
        }
        return endpoints;
    }

    private void ReportInHeartbeats(LeaderlessLogs leaderless)
    {
        node.Metadata.Watch(leaderless);
        leaderless.OnChanged([.. node.Partitions.TopicIds]);
        leaderless.Added = () => node.Shard.Post(_membership!, 0);    // sends a heartbeat
    }

    private void AddHandlers(AdminContext admin)
    {
        _parts = new BrokerParts(_served, admin);
        _parts.Start();
        foreach (var row in ApiTable.Rows)
        {
            row.AddTo(_parts);
        }
    }

    private (SicknessWatch, ReplicaRepairs) WatchSickness(IReadOnlyList<LogDirectory> directories)
    {
        var sickness = new SicknessWatch(node, _partitions!.Fetchers, SendHeartbeat);
        var repairs = new ReplicaRepairs(node, _partitions, SendHeartbeat);
        _disputes = new ReplicaDisputes(node, repairs);
        _scrubber = new Scrubber(node, _disputes);
        foreach (var directory in directories)
        {
            directory.Listen(repairs);
            directory.Listen(_scrubber);
        }
        _membership!.AddSickness = request =>
        {
            sickness.AddTo(request);
            repairs.AddTo(request);
        };
        _membership.Answered = sickness.OnResponse;
        return (sickness, repairs);

        void SendHeartbeat() => node.Shard.Post(_membership!, 0);
    }

    private void OnDiskChecked()
    {
        if (IsServing)
        {
            _ = _logs!.FreeSpace();
            _partitions!.OnDiskChecked();
            _parts!.Shares.Coordinator.FreeSpace();
            node.Tiers.OnDiskChecked();
        }
    }
}
