using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Node.Controller;
using Testbed.Node.Quorum;
using Testbed.Node.Settings;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Metadata;

/// <summary>
/// Runs the controller while this node leads the metadata quorum. It processes requests one at a time and
/// responds when their records are committed. It also writes a new cluster's initial metadata and fences
/// brokers whose sessions expire.
/// </summary>
/// <remarks>
/// Brokers contact a new controller immediately, and it queues their requests until it is ready. In its first
/// 50 ms, it delays fencing a dead broker if a leader that has not contacted it yet would lose a partition. A
/// longer wait would not help, because a restarted broker leaves the ISR when it registers, and one with a
/// new disk cannot register before its old session ends.
/// </remarks>
internal sealed class ActiveController : IMetadataWatcher, IWork
{
    private const long ReportMaxMs = 50;    // time for brokers to contact a new controller
    private const long ReportLookMs = 5;

    private readonly IShard _shard;
    private readonly BrokerIdentity _self;
    private readonly ControllerSettings _settings;
    private readonly ClusterMetadata _metadata;
    private readonly MetadataQuorum _quorum;
    private readonly SortedDictionary<ApiKey, ControllerRule> _rules = [];
    private readonly SortedDictionary<ApiKey, Func<IRequest, EngineTask<IResponse>>> _ofQuorum = [];
    private readonly SortedDictionary<ApiKey, Func<IRequest, IResponse, EngineTask<IResponse?>>> _rest = [];
    private readonly BrokerMonitors _lifelines;
    private readonly StalledController _stall;
    private ControllerCore? _core;    // null unless this node leads
    private LeaderEpoch _epoch;       // the quorum epoch that this node leads
    private Instant _reportsDue;      // when the brokers' first heartbeats are due
    private TimerId _timer;           // next session expiry check

    public ActiveController(
        IShard shard,
        BrokerIdentity self,
        ControllerSettings settings,
        ClusterMetadata metadata,
        MetadataQuorum quorum)
    {
        _shard = shard;
        _self = self;
        _settings = settings;
        _metadata = metadata;
        _quorum = quorum;
        var listenerName = settings.File.Get(Setting.Network.InterBrokerListenerName);
        _lifelines = new BrokerMonitors(shard, listenerName, OnLost);
        _stall = new(
            shard,
            quorum,
            () => _core?.Sessions.Sick.AreOtherDisksSlow(self.Id.Value, quorum.Waits.OldestMs, shard.Now)
                == true);
        metadata.Watch(this);
        OnChanged([]);
    }

    internal IReadOnlyList<Demotion> Demotions => _core?.Sessions.Sick.Current ?? [];

    /// <summary>Whether the controller handles this API.</summary>
    public bool Takes(ApiKey api) => _rules.ContainsKey(api) || _ofQuorum.ContainsKey(api);

    /// <summary>Registers a handler that works on the controller's metadata.</summary>
    public void Add(ApiKey api, ControllerRule rule) => _rules.Add(api, rule);

    /// <summary>
    /// Registers a handler that works on the Raft quorum. It runs only while this node leads.
    /// </summary>
    public void Add(ApiKey api, Func<IRequest, EngineTask<IResponse>> ofQuorum) =>
        _ofQuorum.Add(api, ofQuorum);

    /// <summary>
    /// Registers a step that runs after a request's records are committed. Its result replaces the response;
    /// null means that this node is no longer the active controller.
    /// </summary>
    public void AddRest(ApiKey api, Func<IRequest, IResponse, EngineTask<IResponse?>> rest) =>
        _rest.Add(api, rest);

    /// <summary>
    /// Handles a request. Returns null if this node is not the active controller, or lost leadership before
    /// the commit. In the second case the request may still take effect.
    /// </summary>
    public EngineTask<IResponse?> Respond(IRequest request, RequestAccess access) =>
        Respond(request, access, static () => null);

    /// <summary>
    /// Only the active controller may deny a request. Another may have old ACLs, or none after a restart.
    /// </summary>
    internal async EngineTask<IResponse?> Respond(
        IRequest request, RequestAccess access, Func<IResponse?> denial)
    {
        if (_core is null && _quorum.Leader == _self.Id)
        {
            // This node won the election but is still replaying the records of earlier epochs.
            await _metadata.Until(() => _core is not null || _quorum.Leader != _self.Id);
        }
        if (_core is not null && denial() is { } denied)
        {
            return denied;
        }
        if (_rules.TryGetValue(request.ApiKey, out var rule))
        {
            var response = await Decide((core, draft) => rule(core, draft, request), request, access);
            return response is not null && _rest.TryGetValue(request.ApiKey, out var rest)
                ? await rest(request, response)
                : response;
        }
        return _core is null ? null : await _ofQuorum[request.ApiKey](request);
    }

    /// <summary>
    /// Runs one batch of preferred leader elections. Returns true if more remain, and false if none do or
    /// this node is not the active controller.
    /// </summary>
    public async EngineTask<bool> BalanceLeaders() =>
        await Decide(static (_, draft) => new BalanceStep(LeaderBalancing.Step(draft))) is { HasMore: true };

    /// <summary>
    /// Activates or deactivates the controller when the quorum leader changes, and updates the connections
    /// that detect dead brokers.
    /// </summary>
    public void OnChanged(IReadOnlyCollection<Uuid> topics)
    {
        var isLeading = _metadata.Controller == _self.Id && _metadata.Problem is null;
        if (isLeading && _epoch != _metadata.Epoch)
        {
            Begin();
        }
        else if (!isLeading && _core is not null)
        {
            (_core, _epoch) = (null, LeaderEpoch.None);
            _lifelines.Close();
        }
        if (isLeading)
        {
            _lifelines.Follow(_metadata.Image, _self.Id);
        }

        // One topic at a time keeps the batches small. Its commit calls this method again.
        if (_core is { } core && ReplicaGrowth.Next(core.Image, _settings) is { } topic)
        {
            _shard.Trace.Mark("topic-growing");
            _ = Decide((_, draft) =>
            {
                ReplicaGrowth.Step(draft, topic);
                return "";
            });
        }
    }

    /// <summary>Runs when a broker session may have expired.</summary>
    void IWork.Run(long token)
    {
        if (_core is { } core && _epoch.Value == token)
        {
            FenceExpired(core);
        }
    }

    private void Begin()
    {
        _epoch = _metadata.Epoch;
        _reportsDue = _shard.Now.PlusMs(ReportMaxMs);
        _core = new ControllerCore(_settings, _metadata.Image, _quorum.LogEnd, _shard.Now);
        _shard.Trace.Emit(new ControllerBegan(_epoch, _metadata.Image.AppliedEnd, _quorum.LogEnd));
        if (_core.Image.Broker(_self.Id) is { } own)
        {
            if (own.IncarnationId == _self.Incarnation)
            {
                _core.Sessions.Put(_self.Id, _core.Sessions.Of(own) with { IsUnheard = false });
            }
            else
            {
                _core.Sessions.End(_self.Id);    // this node's previous incarnation is dead
            }
        }
        if (_metadata.Transaction.IsOpen)
        {
            _ = Decide(AbortTransaction);
        }
        if (_core.Image.FeatureLevel(Features.MetadataVersion) == 0)
        {
            _ = Decide(Bootstrap);
        }
        if (TieredTopics.HasFolderOfAnother(_core.Image, _settings.ClusterId))
        {
            _ = Decide((_, draft) => StoreDecision.SeparateClone(draft, _shard));
        }
        WatchSessions(_core);
    }

    private async EngineTask<T?> Decide<T>(
        Func<ControllerCore, MetadataDraft, T> rule, IRequest? request = null, RequestAccess access = default)
        where T : class
    {
        if (_core is not { } core)
        {
            return null;
        }
        var (before, demoted) = (core.Image, Demotions);
        var decision = core.Decide(_quorum.LogEnd, draft =>
        {
            draft.Access = access;
            return rule(core, draft);
        });
        (_shard.Trace as IDecisionWatcher)?.OnDecided(
            new ControllerStep(request, access, decision.Response as IResponse, before, core.Image));
        TellDemotions(demoted);
        if (decision.Records.Count > 0)
        {
            _stall.OnAppend();
        }
        StaleMarks.Tell(_shard.Trace, decision.Response as IResponse);
        var facts = new DecisionFacts(decision.Records, before, core.Image, _self.Id);
        var outcome = decision.Records.Count > 0
            ? await _quorum.Append(decision.Records, MetadataVersions.Fit(decision.Records, core.Image))
            : await _quorum.WaitForAppended();
        if (outcome != AppendOutcome.Committed)
        {
            return null;
        }
        facts.Tell(_shard.Trace);
        return decision.Response;
    }

    private void TellDemotions(IReadOnlyList<Demotion> before)
    {
        foreach (var returned in before.Where(old => Demotions.All(it => it.Broker != old.Broker)))
        {
            _shard.Trace.Emit(new DemotionChanged(returned.Broker, null));
        }
        foreach (var demotion in Demotions.Where(it => before.All(old => old.Broker != it.Broker)))
        {
            _shard.Trace.Mark("demotion-began");
            _shard.Trace.Emit(new DemotionChanged(demotion.Broker, demotion));
        }
    }

    /// <summary>
    /// Called when the monitoring connection to a broker fails. A dead broker is fenced at once. If only the
    /// connection broke, the broker's session is shortened.
    /// </summary>
    private void OnLost(NodeId broker, long epoch, bool isDead)
    {
        if (_core is not { } core || core.Image.Broker(broker)?.Epoch != epoch)
        {
            return;
        }
        if (isDead)
        {
            core.Sessions.End(broker);
        }
        else
        {
            core.Sessions.Shorten(broker, _shard.Now);
        }
        FenceExpired(core);
    }

    /// <summary>
    /// Fences brokers whose sessions have expired. A partition loses its leader if fencing shrinks its ISR to
    /// brokers that have not contacted this controller yet. In that case a new controller first waits briefly
    /// for their heartbeats. Otherwise a live leader would lose leadership only to regain it moments later.
    /// </summary>
    private void FenceExpired(ControllerCore core)
    {
        var silent = core.Sessions.Expired(core.Image, _shard.Now);
        if (_shard.Now < _reportsDue && BrokerStanding.DeposesUnheard(core.Image, core.Sessions, silent))
        {
            SetTimer(_shard.Now.PlusMs(ReportLookMs));
            return;
        }
        if (silent.Count > 0)
        {
            _ = Decide(Fence);
        }
        WatchSessions(core);
    }

    private void WatchSessions(ControllerCore core)
    {
        // Check again within one session timeout, because no future session can expire earlier.
        var latest = _shard.Now.PlusMs(_settings.SessionTimeoutMs);
        var next = core.Sessions.NextExpiry(core.Image);
        SetTimer(Instant.Min(next, latest));
    }

    private void SetTimer(Instant due)
    {
        _shard.Cancel(_timer);
        _timer = _shard.SetTimer(due, this, _epoch.Value);
    }

    private static string AbortTransaction(ControllerCore core, MetadataDraft draft)
    {
        draft.Add(new AbortTransactionRecord { Reason = "the controller has changed" });
        return "";
    }

    private string Fence(ControllerCore core, MetadataDraft draft)
    {
        BrokerStanding.Fence(draft, core.Sessions.Expired(draft.Image, _shard.Now));
        return "";
    }

    /// <summary>
    /// Writes a new cluster's bootstrap records, and the default feature levels if those records set none.
    /// </summary>
    private string Bootstrap(ControllerCore core, MetadataDraft draft)
    {
        foreach (var record in _quorum.BootstrapRecords)
        {
            if (record is FeatureLevelRecord { Name: Features.EligibleLeaderReplicas, FeatureLevel: > 0 })
            {
                SharedMinInSync.Write(draft);
            }
            draft.Add(record);
        }
        foreach (var (feature, level) in Features.OfNewCluster)
        {
            if (!_quorum.BootstrapRecords.OfType<FeatureLevelRecord>().Any())
            {
                FeatureUpdates.Apply(draft, feature, level);
            }
        }
        return "";
    }

    private sealed record BalanceStep(bool HasMore);
}

/// <summary>
/// A controller request handler. It adds its records to the draft and returns the response.
/// </summary>
internal delegate IResponse ControllerRule(ControllerCore core, MetadataDraft draft, IRequest request);
