using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>The startup settings of a replica of the metadata log.</summary>
internal sealed record QuorumSettings
{
    public required string ClusterId { get; init; }

    public required NodeId NodeId { get; init; }

    /// <summary>
    /// The initial voters: controller.quorum.voters with zero directory ids, or the voters that bootstrap a
    /// new cluster. Ignored once the log contains a voter set.
    /// </summary>
    public required VoterSet Voters { get; init; }

    /// <summary>
    /// False if the node initialized an empty directory itself, without `testbed format`. The disk may then
    /// be a replacement, so the node may have lost earlier votes and records.
    /// </summary>
    public bool IsFormatted { get; init; } = true;

    /// <summary>
    /// This node's controller endpoint; null if it has none or listens on a wildcard address.
    /// </summary>
    public VoterEndpoint? Endpoint { get; init; }

    /// <summary>
    /// controller.quorum.bootstrap.servers: the addresses to contact while no voters are known.
    /// </summary>
    public IReadOnlyList<NetworkAddress> Bootstrap { get; init; } = [];

    /// <summary>The controllers' addresses in both settings.</summary>
    internal IReadOnlyList<NetworkAddress> Named =>
    [
        .. Voters.Voters.SelectMany(static voter => voter.Endpoints)
            .Select(static endpoint => endpoint.Address)
            .Union(Bootstrap),
    ];

    /// <summary>How this node connects to controllers.</summary>
    public ConnectionSecurity Security { get; init; } = ConnectionSecurity.Plaintext;

    /// <summary>True to collect <see cref="MetadataQuorum.StoredCredentials"/>.</summary>
    public bool ReadsCredentials { get; init; }

    /// <inheritdoc cref="ReplicaSettings.OnlyJoins"/>
    internal bool OnlyJoins { get; init; }

    /// <summary>The random id of this process, which its requests carry.</summary>
    internal Uuid Incarnation { get; init; }

    /// <summary>The advertised addresses of all this node's listeners.</summary>
    internal IReadOnlyList<NetworkAddress> Advertised { get; init; } = [];

    /// <summary>
    /// Called before the replica sends its first request. The next two callbacks can follow at any time after
    /// that, even before <see cref="QuorumOpening"/> has returned to its caller.
    /// </summary>
    internal Action<MetadataQuorum>? Opened { get; init; }

    /// <summary>Called when a voter has found another process on a copy of this node's directory.</summary>
    internal Action? CopyFound { get; init; }

    /// <summary>
    /// Called with a leader that lacks committed records of this node, which must then end.
    /// </summary>
    internal Action<NodeId>? OlderLeaderFound { get; init; }

    /// <summary>The last broker epoch that the directories show, or -1. It is a committed offset.</summary>
    internal long LastBrokerEpoch { get; init; } = -1;

    /// <summary>Set if the node has other data, beside which it must not found a new cluster.</summary>
    internal string? EmptyLogProblem { get; init; }

    /// <summary>Whether the node's directories show that it has been a broker of the cluster.</summary>
    internal bool HasRegistered { get; init; }

    /// <summary>Tells whether the other controllers have a leader, which can replace a damaged log.</summary>
    internal Func<EngineTask<bool>>? FindsLeader { get; init; }

    /// <summary>Null to keep only two snapshots.</summary>
    internal MetadataRetention? Retention { get; init; }

    public RaftTimeouts Timeouts { get; init; } = new();

    /// <summary>Returns the version in which to write a record, which depends on metadata.version.</summary>
    public required Func<IMetadataRecord, short> VersionOf { get; init; }
}
