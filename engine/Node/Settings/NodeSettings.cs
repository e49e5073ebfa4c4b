using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Settings;

/// <summary>
/// A node's validated static configuration. Settings without a property here are read from
/// <see cref="Values"/> by the components that need them.
/// </summary>
public sealed class NodeSettings
{
    /// <summary>The node id if none is configured.</summary>
    internal const int DefaultNodeId = 1;

    internal NodeSettings(
        SettingValues values,
        IReadOnlyList<Listener> listeners,
        IReadOnlyList<Listener> advertised,
        IReadOnlyList<Listener> controllers,
        IReadOnlyList<QuorumVoter> voters)
    {
        Values = values;
        Listeners = listeners;
        ControllerListeners = controllers;
        Voters = voters;
        AdvertisedListeners = advertised;
        NodeId = new NodeId(values.IsGiven(Setting.Node.Id) ? values.Get(Setting.Node.Id) : DefaultNodeId);
        var roles = values.Get(Setting.Node.ProcessRoles);
        IsBroker = roles.Length == 0 || roles.Contains("broker");
        IsController = roles.Length == 0 || roles.Contains("controller");
        LogDirectories = values.LogDirectories;
        MetadataDirectory = DirectorySettings.MetadataDirectory(values);
        SeparateMetadataDirectory = LogDirectories.Contains(MetadataDirectory) ? null : MetadataDirectory;
        ClusterId = values.Get(Setting.Node.ClusterId);
        Rack = values.Get(Setting.Node.BrokerRack);
        PartitionCount = values.Get(Setting.Controller.NumPartitions);
        ReplicationFactor = values.Get(Setting.Controller.DefaultReplicationFactor);
        IsAutoCreateEnabled = values.Get(Setting.Controller.AutoCreateTopicsEnable);
        IsDeleteEnabled = values.Get(Setting.Controller.DeleteTopicEnable);
        RequestMaxBytes = values.Get(Setting.Network.SocketRequestMaxBytes);
        IdleMaxMs = values.Duration(Setting.Network.ConnectionsMaxIdleMs);
        FetchMaxBytes = values.Get(Setting.Network.FetchMaxBytes);
        FetchSessionSlots = values.Get(Setting.Network.MaxIncrementalFetchSessionCacheSlots);
    }

    public SettingValues Values { get; }

    public required SecuritySettings Security { get; init; }

    /// <summary>The listeners for clients, which excludes the controller listeners.</summary>
    public IReadOnlyList<Listener> Listeners { get; }

    /// <summary>The addresses advertised to clients, in the order of <see cref="Listeners"/>.</summary>
    public IReadOnlyList<Listener> AdvertisedListeners { get; }

    /// <summary>The listeners named in controller.listener.names.</summary>
    public IReadOnlyList<Listener> ControllerListeners { get; }

    /// <summary>The advertised addresses of <see cref="ControllerListeners"/>, in the same order.</summary>
    public IReadOnlyList<Listener> AdvertisedControllers { get; init; } = [];

    /// <summary>This node's host in controller.quorum.voters, or else the machine's name.</summary>
    internal string ControllerHost =>
        Voters.Where(it => it.Node == NodeId).Select(static it => it.Address.Host).FirstOrDefault(HostName);

    internal string HostName { get; init; } = "";

    /// <summary>
    /// controller.quorum.voters; empty if not set, as with a single node or a dynamic quorum.
    /// </summary>
    public IReadOnlyList<QuorumVoter> Voters { get; }

    /// <summary>
    /// controller.quorum.bootstrap.servers, used to discover a dynamic quorum. If both settings are given,
    /// the initial voters come from <see cref="Voters"/>, as in Kafka.
    /// </summary>
    public IReadOnlyList<NetworkAddress> QuorumBootstrap { get; init; } = [];

    /// <summary>
    /// True if controller.quorum.bootstrap.servers names only this node and <see cref="Voters"/> is empty, so
    /// that the voters cannot be learned from another node.
    /// </summary>
    public bool IsOwnBootstrap { get; init; }

    /// <summary>True if process.roles includes broker or is not set.</summary>
    public bool IsBroker { get; }

    /// <summary>True if process.roles includes controller or is not set.</summary>
    public bool IsController { get; }

    public NodeId NodeId { get; }

    public IReadOnlyList<string> LogDirectories { get; }

    /// <summary>metadata.log.dir; null if it is not set.</summary>
    internal string? MetadataDirectory { get; }

    /// <summary>metadata.log.dir unless it is an entry of log.dirs. It gets no partitions.</summary>
    internal string? SeparateMetadataDirectory { get; }

    /// <summary>The log directories, followed by a separate metadata directory.</summary>
    internal IReadOnlyList<string> AllDirectories =>
        SeparateMetadataDirectory is { } separate ? [.. LogDirectories, separate] : LogDirectories;

    /// <summary>The required cluster id; null to accept the id in the log directories.</summary>
    public string? ClusterId { get; }

    public string? Rack { get; }

    public int PartitionCount { get; }

    public int ReplicationFactor { get; }

    /// <summary>
    /// Keeps one of several controllers from founding a cluster on unformatted directories. The host sets it
    /// before the start.
    /// </summary>
    internal bool OnlyJoins { get; set; }

    /// <summary>Whether the host finds a cluster id for new directories, so that none is derived.</summary>
    internal bool HasIdFromHost { get; set; }

    /// <summary>That id, if the directories are new.</summary>
    internal string? NewClusterId { get; set; }

    public bool IsAutoCreateEnabled { get; }

    public bool IsDeleteEnabled { get; }

    public int RequestMaxBytes { get; }

    /// <summary>connections.max.idle.ms; a negative value disables the idle timeout.</summary>
    public long IdleMaxMs { get; }

    public int FetchMaxBytes { get; }

    public int FetchSessionSlots { get; }

    /// <summary>Returns the setting that names a directory, for error messages.</summary>
    internal string SettingOf(string directory) =>
        directory == SeparateMetadataDirectory ? "metadata.log.dir" : "log.dirs";
}
