using System.Collections.Generic;

namespace Testbed.Node.Controller;

/// <summary>The broker states and configs on which a partition's leader election and ISR depend.</summary>
/// <param name="Able">
/// The replicas whose broker is registered, unfenced and not shutting down, and whose directory is online.
/// </param>
/// <param name="MinInSyncReplicas">The topic's min.insync.replicas.</param>
/// <param name="HasElr">Whether eligible.leader.replicas.version is enabled (KIP-966).</param>
/// <param name="Election">The election policy.</param>
internal sealed record PartitionRules(
    IReadOnlyCollection<int> Able, int MinInSyncReplicas, bool HasElr, ElectionKind Election)
{
    /// <summary>The replicas that may have lost records or whose broker was unregistered.</summary>
    public IReadOnlyCollection<int> Unreliable { get; init; } = [];

    /// <summary>
    /// The replicas whose broker has not contacted this controller yet. Such a broker may be dead although it
    /// is unfenced, so it is not elected or left as the only ISR member.
    /// </summary>
    public IReadOnlyCollection<int> Unheard { get; init; } = [];

    /// <summary>The replicas whose disks refuse records. A clean election takes them last.</summary>
    internal IReadOnlyCollection<int> Full { get; init; } = [];

    /// <summary>The replica that takes over from a full or unfit leader; null for none.</summary>
    internal int? Successor { get; init; }

    /// <summary>Those of <see cref="Unreliable"/> that may have lost committed records.</summary>
    internal IReadOnlyCollection<int> Lossy { get; init; } = [];

    /// <summary>The replicas whose brokers describe their logs while the partition has no leader.</summary>
    internal IReadOnlyCollection<int> Describing { get; init; } = [];

    /// <summary>The logs that those brokers have described so far, in the order of the replicas.</summary>
    internal IReadOnlyList<ReportedLog> Logs { get; init; } = [];

    /// <summary>Without the ELR feature, whether a member of the last ISR may still return.</summary>
    internal bool HasAbsentEligible { get; init; }

    /// <summary>Whether a request needs the result of an unclean election, so that it cannot wait.</summary>
    internal bool IsUrgent { get; init; }
}
