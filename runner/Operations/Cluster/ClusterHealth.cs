using System.Collections.Generic;
using System.ComponentModel;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Maintenance;

namespace Testbed.Runner;

/// <summary>Offers the rules of `testbed health` to programs that were written against a release.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ClusterHealth
{
    public static IEnumerable<HealthProblem> OfBrokers(ClusterDescription cluster) =>
        HealthRules.OfBrokers(cluster).Select(Of);

    public static HealthProblem BrokerDown(NodeId id, NetworkAddress address) =>
        Of(HealthRules.BrokerDown(id, address));

    public static HealthProblem VoterReplaced(NodeId id) => Of(HealthRules.VoterReplaced(id));

    /// <summary>Returns the problem of a disk that is almost full; otherwise null.</summary>
    public static HealthProblem? OfSpace(string directory, long? usableBytes, long? totalBytes) =>
        HealthRules.OfSpace(directory, usableBytes, totalBytes) is { } problem ? Of(problem) : null;

    public static IEnumerable<HealthProblem> OfQuorum(AdminResult<QuorumDescription> result) =>
        HealthRules.OfQuorum(result).Select(Of);

    public static bool IsBehind(QuorumDescription quorum, QuorumReplica replica) =>
        HealthRules.IsBehind(quorum, replica);

    public static IEnumerable<HealthProblem> OfPartitions(
        IReadOnlyList<TopicDescription> topics, IReadOnlyList<ConfigDescription> configs) =>
        HealthRules.OfPartitions(topics, configs).Select(Of);

    public static IEnumerable<HealthProblem> OfDirectories(
        NodeId broker, NetworkAddress address, AdminResult<IReadOnlyList<LogDirectoryDescription>> result) =>
        HealthRules.OfDirectories(broker, address, result).Select(Of);

    private static HealthProblem Of(ClusterProblem problem) => new(problem.Kind, problem.Words, problem.Fix);
}

/// <summary>One problem of a cluster.</summary>
/// <param name="Kind">A stable name for scripts.</param>
/// <param name="Words">A sentence that states the problem.</param>
/// <param name="Fix">The advice.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HealthProblem(string Kind, string Words, string Fix);
