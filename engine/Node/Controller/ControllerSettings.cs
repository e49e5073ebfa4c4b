using System;
using Testbed.Foundation;
using Testbed.Node.Settings;

namespace Testbed.Node.Controller;

/// <summary>The controller's static settings, which apply unless the metadata log overrides them.</summary>
internal sealed record ControllerSettings
{
    /// <summary>The cluster id that registering brokers must have.</summary>
    public required string ClusterId { get; init; }

    /// <summary>The default of min.insync.replicas.</summary>
    public int MinInSyncReplicas { get; init; } = 1;

    /// <summary>The default of unclean.leader.election.enable.</summary>
    public bool IsUncleanElectionEnabled { get; init; }

    /// <summary>broker.session.timeout.ms: a broker without a heartbeat for this long is fenced.</summary>
    public long SessionTimeoutMs { get; init; } = 9000;

    /// <summary>The node's static config, which supplies the bounds for validating dynamic configs.</summary>
    public SettingValues File { get; init; } = BrokerSettingTable.NothingGiven;

    public TopicDefaults Topics { get; init; } = new(1, 1);

    /// <summary>
    /// Whether the number of brokers replaces the replication factor of <see cref="Topics"/>.
    /// </summary>
    internal bool ChoosesFactor { get; init; }

    /// <summary>Whether <see cref="DefaultMinimum"/> may exceed a min.insync.replicas of 1.</summary>
    internal bool ChoosesMinInSync { get; init; }

    /// <summary>Whether <see cref="File"/> also has a broker's settings.</summary>
    internal bool IsBroker { get; init; }

    /// <summary>Whether peers without a login can act as a node; see <see cref="OpenControllers"/>.</summary>
    internal bool HasOpenListener { get; init; }

    internal Func<int> VoterCount { get; init; } = static () => 1;

    internal Knobs Knobs { get; init; } = Knobs.Usual;

    /// <summary>A controller's registration stays after it has left the quorum.</summary>
    internal Func<NodeId, bool> IsVoter { get; init; } = static _ => true;

    /// <summary>Tells the state of a broker's process, when the given incarnation wants its id.</summary>
    internal Func<BrokerImage, Uuid, ProcessState> StateOfProcess { get; init; } =
        static (_, _) => ProcessState.Unknown;
}

/// <summary>num.partitions and default.replication.factor, used where CreateTopics specifies -1.</summary>
internal sealed record TopicDefaults(int PartitionCount, int ReplicationFactor);
