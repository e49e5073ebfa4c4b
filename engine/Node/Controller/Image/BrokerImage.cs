using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Controller;

/// <summary>The registration of one broker incarnation in the metadata image.</summary>
/// <param name="Id">The node id.</param>
/// <param name="Epoch">The broker epoch, which is the offset of the registration in the metadata log.</param>
/// <param name="IncarnationId">A random id generated at each start of the node.</param>
/// <param name="Endpoints">The advertised listeners.</param>
/// <param name="Rack">broker.rack; null when not set.</param>
/// <param name="IsFenced">A fenced broker leads no partitions and is not advertised to clients.</param>
/// <param name="Directories">The ids of the online log directories.</param>
public sealed record BrokerImage(
    NodeId Id,
    long Epoch,
    Uuid IncarnationId,
    IReadOnlyList<BrokerEndpoint> Endpoints,
    string? Rack,
    bool IsFenced,
    IReadOnlyList<Uuid> Directories)
{
    /// <summary>
    /// True in controlled shutdown, when the broker loses its leaderships and cannot be elected (KIP-841).
    /// </summary>
    public bool IsShuttingDown { get; init; }

    /// <summary>
    /// The broker epoch of the copied directories with which it has registered, until it is unfenced;
    /// otherwise -1. If it dies before that, its next start names the same epoch and is no older copy.
    /// </summary>
    internal long CopiedAtEpoch { get; init; } = -1;

    /// <summary>The feature levels that the broker supports.</summary>
    public IReadOnlyList<FeatureRange> SupportedFeatures { get; init; } = [];

    /// <summary>The log directories that accept no new replicas (KIP-1066).</summary>
    public IReadOnlyList<Uuid> CordonedDirectories { get; init; } = [];

    /// <summary>
    /// True if a log directory is case-insensitive, so that topics whose names differ only in case would
    /// share files.
    /// </summary>
    public bool IgnoresCase =>
        SupportedFeatures.Any(static feature => feature.Name == Features.IgnoresCase);

    /// <summary>True if the broker may be a leader or an ISR member.</summary>
    public bool IsActive => !IsFenced && !IsShuttingDown;

    /// <summary>
    /// Whether new replicas may be placed on the broker. It needs an uncordoned directory and must not be in
    /// the middle of a shutdown. A fenced broker qualifies, because it is expected to return.
    /// </summary>
    public bool TakesReplicas => (IsFenced || !IsShuttingDown)
        && (HasUnknownDirectories || !Directories.All(CordonedDirectories.Contains));

    /// <summary>Kafka's controller records no directories below metadata.version 3.7-IV2.</summary>
    internal bool HasUnknownDirectories => Directories.Count == 0;

    /// <summary>
    /// Returns the address of the named listener (inter.broker.listener.name), or else of the first listener;
    /// null if there are no listeners.
    /// </summary>
    public NetworkAddress? AddressAt(string? listenerName) =>
        Endpoints.FirstOrDefault(endpoint => endpoint.ListenerName == listenerName)?.Address
        ?? (Endpoints is [var first, ..] ? first.Address : null);

    /// <summary>Whether a replica assigned to this directory id counts as online.</summary>
    public bool HasOnline(Uuid directory) =>
        directory == DirectoryIds.Migrating
        || directory == DirectoryIds.Unassigned
        || (HasUnknownDirectories && directory != DirectoryIds.Lost)
        || Directories.Contains(directory);
}

/// <summary>The name and address of one of a broker's listeners.</summary>
public sealed record BrokerEndpoint(string ListenerName, NetworkAddress Address)
{
    /// <summary>Kafka's security protocol id; 0 is PLAINTEXT.</summary>
    public short SecurityProtocol { get; init; }
}
