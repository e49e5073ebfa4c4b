using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;
using Testbed.Node.Serving;
using Testbed.Node.Settings;

namespace Testbed.Node.Boot;

/// <summary>
/// Derives the settings of the Raft replica, the controller and the broker from the node's.
/// </summary>
internal static class QuorumRoles
{
    /// <summary>
    /// Returns the Raft replica's settings. If no other controller is configured, this node is the only
    /// voter.
    /// </summary>
    public static QuorumSettings Of(NodeSettings settings, string clusterId, bool isFormatted) => new()
    {
        IsFormatted = isFormatted,
        OnlyJoins = settings.OnlyJoins,
        ClusterId = clusterId,
        NodeId = settings.NodeId,
        Voters = Voters(settings),
        Bootstrap = settings.QuorumBootstrap,
        Advertised =
            [.. settings.AdvertisedListeners.Concat(settings.AdvertisedControllers).Select(it => it.Address)],
        Endpoint = OwnVoter(settings, Uuid.Zero).Endpoints is [{ IsReachable: true } endpoint, ..]
            ? endpoint
            : null,
        Timeouts = new RaftTimeouts
        {
            ElectionMs = settings.Values.Period(Setting.Controller.QuorumElectionTimeoutMs),
            FetchMs = settings.Values.Period(Setting.Controller.QuorumFetchTimeoutMs),
            ElectionBackoffMaxMs = settings.Values.Period(Setting.Controller.QuorumElectionBackoffMaxMs),
            RetryBackoffMs = settings.Values.Period(Setting.Controller.QuorumRetryBackoffMs),
            RequestMs = settings.Values.Period(Setting.Controller.QuorumRequestTimeoutMs),
        },
        ReadsCredentials =
            settings.ControllerListeners.Any(one => settings.Security.Of(one).Protocol.UsesSasl()),
        VersionOf = MetadataVersions.Of,
        Retention = RetentionOf(settings.Values),
    };

    public static ControllerSettings ControllerOf(NodeSettings settings, BrokerIdentity self) => new()
    {
        ClusterId = self.ClusterId,
        MinInSyncReplicas = settings.Values.Get(Setting.Replica.MinInsyncReplicas),
        IsUncleanElectionEnabled = settings.Values.Get(Setting.Replica.UncleanLeaderElectionEnable),
        SessionTimeoutMs = self.TimeoutMs,
        File = settings.Values,
        Topics = new TopicDefaults(settings.PartitionCount, settings.ReplicationFactor),
        ChoosesFactor = !settings.Values.IsGiven(Setting.Controller.DefaultReplicationFactor),
        ChoosesMinInSync = !settings.Values.IsGiven(Setting.Replica.MinInsyncReplicas)
            || settings.Values.Get(Setting.Replica.MinInsyncReplicas) > 1,
        IsBroker = settings.IsBroker,
        HasOpenListener = OpenControllers.HasOpen(settings),
    };

    /// <summary>Returns the identity with which the node registers, with a new incarnation id.</summary>
    public static BrokerIdentity BrokerOf(NodeContext node, IReadOnlyList<BrokerEndpoint> endpoints) => new(
        node.Settings.NodeId,
        node.Shard.Random("ids").NextUuid(),
        node.ClusterId,
        node.Settings.Rack,
        endpoints)
    {
        HeartbeatMs = node.Settings.Values.Period(Setting.Controller.BrokerHeartbeatIntervalMs),
        TimeoutMs = node.Settings.Values.Period(Setting.Controller.BrokerSessionTimeoutMs),
        HasObjectStore = node.Tiers.HasStore,
        NeedsClosedControllers = OpenControllers.NeedsClosed(node.Settings),
        FeatureRanges = node.FeatureRanges,
    };

    /// <summary>Describes this node as a voter with its advertised controller listeners.</summary>
    public static Voter OwnVoter(NodeSettings settings, Uuid directory) =>
        new(new ReplicaKey(settings.NodeId, directory))
        {
            Endpoints =
            [
                .. settings.AdvertisedControllers.Select(static listener =>
                    new VoterEndpoint(listener.Name, listener.Address)),
            ],
        };

    private static MetadataRetention? RetentionOf(SettingValues values)
    {
        var bytes = Setting.Controller.MetadataMaxRetentionBytes;
        var ms = Setting.Controller.MetadataMaxRetentionMs;
        return values.IsGiven(bytes) || values.IsGiven(ms) ? new(values.Get(bytes), values.Get(ms)) : null;
    }

    private static VoterSet Voters(NodeSettings settings) => VoterSet.Of(settings.Voters.Count == 0
        ? settings.QuorumBootstrap.Count == 0 || settings.IsOwnBootstrap
            ? [new Voter(new ReplicaKey(settings.NodeId, Uuid.Zero))]
            : []
        : settings.Voters.Select(static voter => new Voter(new ReplicaKey(voter.Node, Uuid.Zero))
        {
            Endpoints = [new VoterEndpoint("CONTROLLER", voter.Address)],
        }));
}
