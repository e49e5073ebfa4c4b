using System.Collections.Generic;

namespace Testbed.Node.Controller;

/// <summary>The broker states and configs on which a partition's leader election and ISR depend.</summary>
/// <param name="Able">
/// The replicas whose broker is registered, unfenced and not shutting down, and whose directory is online.
/// </param>
/// <param name="MinInSyncReplicas">The topic's min.insync.replicas.</param>
/// <param name="HasElr">Whether eligible.leader.replicas.version is enabled (KIP-966).</param>
/// <param name="Election">The election policy.</param>
public sealed record PartitionRules(
    IReadOnlyCollection<int> Able, int MinInSyncReplicas, bool HasElr, ElectionKind Election)
{
    /// <summary>The replicas that may have lost records or whose broker was unregistered.</summary>
    public IReadOnlyCollection<int> Unreliable { get; init; } = [];

    /// <summary>
    /// The replicas whose broker has not contacted this controller yet. Such a broker may be dead although it
    /// is unfenced, so it is not elected or left as the only ISR member.
    /// </summary>
    public IReadOnlyCollection<int> Unheard { get; init; } = [];
}
