using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Node.Serving;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Maintenance.Health;

/// <summary>
/// Asks a cluster for everything that <see cref="HealthRules"/> judges, and keeps the facts.
/// </summary>
internal sealed record HealthCheck(string Summary, List<ClusterProblem> Problems)
{
    private const long TimeoutMs = ClusterQueries.TimeoutMs;

    public string? ClusterId { get; private init; }

    /// <summary>The registered brokers, also the fenced ones.</summary>
    public IReadOnlyList<BrokerDescription> Brokers { get; private init; } = [];

    /// <summary>Null if it is unknown.</summary>
    public QuorumDescription? Quorum { get; private init; }

    public IReadOnlyList<TopicDescription> Topics { get; private init; } = [];

    public IReadOnlyList<UncheckedPart> Unchecked { get; private init; } = [];

    /// <summary>
    /// The brokers' problems that no restart mends. No procedure waits for them.
    /// </summary>
    public IReadOnlyList<ClusterProblem> Warnings { get; private init; } = [];

    public IEnumerable<BrokerDescription> Running => Brokers.Where(static it => !it.IsFenced);

    /// <summary>The ids of all brokers and voters, in ascending order.</summary>
    public IEnumerable<int> Members => Brokers.Select(static it => it.Id.Value)
        .Union(Quorum?.Voters.Select(static it => it.Id.Value) ?? []).Order();

    /// <summary>The nodes that should have answered, and have not. No stop may rely on them.</summary>
    public List<ClusterProblem> Unanswered =>
    [
        .. Problems.Where(static it => it.Kind == ClusterProblem.DirectoriesUnknown),
        .. Unchecked.Where(static it => it.IsPassing).Select(static it =>
            new ClusterProblem(ClusterProblem.ClusterUnknown, $"not checked on {it.Words}", "Ask again")
            {
                Node = it.Node,
            }),
    ];

    private CheckupQueries? Checkups { get; init; }

    public static HealthCheck Unknown(string reason) => new(
        "the state is unknown",
        [new(ClusterProblem.ClusterUnknown, reason.TrimEnd('.', '?'), "Check the brokers' logs")]);

    public static EngineTask<HealthCheck> Run(ClusterQueries queries) => Run(queries, new([], false));

    public static async EngineTask<HealthCheck> Run(ClusterQueries queries, IgnoredReplicas ignored)
    {
        try
        {
            return await Ask(queries, ignored);
        }
        catch (MaintenanceException error)
        {
            return Unknown(error.Message);
        }
    }

    public bool IsRunningBroker(int node) => Running.Any(it => it.Id.Value == node);

    public bool IsBroker(int node) => Brokers.Any(it => it.Id.Value == node);

    public QuorumReplica? Voter(int node) => Quorum?.Voters.FirstOrDefault(it => it.Id.Value == node);

    /// <summary>Returns the node as an observer of the quorum, if it keeps up.</summary>
    public QuorumReplica? Observer(int node) => Quorum?.Observers
        .Where(it => it.Id.Value == node && !HealthRules.IsBehind(Quorum, it))
        .MaxBy(static it => it.LastFetchMs);

    public bool IsMember(int node) =>
        IsBroker(node) || Voter(node) is not null || Quorum?.Observers.Any(it => it.Id.Value == node) == true;

    /// <summary>Whether the cluster has noticed that the node does not run, in any of its roles.</summary>
    public bool Misses(int node) =>
        Problems.Exists(it => it.Node == node && it.Kind
            is ClusterProblem.BrokerDown or ClusterProblem.ControllerBehind
            or ClusterProblem.DirectoriesUnknown)
        || !(IsBroker(node) || Voter(node) is not null || Observer(node) is not null);

    /// <summary>Returns the nodes that have a problem of this sort, in ascending order.</summary>
    public List<int> NodesWith(Func<ClusterProblem, bool> isOfSort) =>
        [.. Problems.Where(isOfSort).Select(static it => it.Node).OfType<int>().Distinct().Order()];

    /// <summary>Lets each node try what its next start would need, and adds the results.</summary>
    public async EngineTask<HealthCheck> WithRestarts()
    {
        var findings = Checkups is null ? [] : await Checkups.OfRestarts();
        var blocked = findings.SelectMany(
            static node => node.Troubles, static (node, it) => HealthRules.Of(it, node.Id, node.Prefix));
        return this with
        {
            Problems = [.. Problems, .. blocked],
            Unchecked = [.. Unchecked.Union(findings.SelectMany(static it => it.Unchecked))],
        };
    }

    /// <summary>Makes a problem of each node that could have answered its check, and has not.</summary>
    public HealthCheck WithSilentNodes() => this with
    {
        Problems = [.. Problems.Union(Unanswered)],
        Unchecked = [.. Unchecked.Where(static it => !it.IsPassing)],
    };

    private static async EngineTask<HealthCheck> Ask(ClusterQueries queries, IgnoredReplicas ignored)
    {
        var admin = queries.Admin;
        var cluster = queries.Require(await admin.DescribeCluster(TimeoutMs, withFenced: true));
        var running = cluster.Brokers.Where(static one => !one.IsFenced).ToList();
        var asking = ClusterQueries.AskEach(running, broker => AskBroker(admin, broker));
        var quorum = await admin.DescribeQuorum(TimeoutMs);
        var topics = await queries.Topics();
        topics = quorum.IsOk ? queries.Require(await admin.AddReassignments(topics, TimeoutMs)) : topics;
        var answers = await asking;
        answers.ForEach(it => ignored.TakeFrom(it.Broker.Id.Value, it.Troubles.Value ?? []));
        var losses = HealthRules.TakeLosses(answers.Select(static it => it.Troubles.Value ?? []));

        // A topic whose replicas are all in sync is healthy with any settings.
        var troubled = topics.Select(ignored.Filter).Where(static topic => topic.Partitions.Any(
            static it => it.Leader.Value < 0 || it.Isr.Count < it.Replicas.Count)).ToList();
        var checkups = CheckupsOf(queries, cluster, answers, quorum.Value);
        var controllers = await checkups.OfControllers();
        var hidden = await OfHidden(queries, answers, topics);
        var configs = await queries.Configs(troubled.Select(static it => it.Name));
        var ofNodes = controllers.SelectMany(it => HealthRules.Merged(it.Troubles, it.Id, it.Prefix, []))
            .Where(IsKept)
            .Concat(HealthRules.OfBrokers(cluster))
            .Concat(answers.SelectMany(OfBroker).Where(IsKept));
        var isWarning = ofNodes.ToLookup(static it =>
            it.Kind is NodeTrouble.WithoutEffect or NodeTrouble.SchemaSkipped or NodeTrouble.Repaired
                or NodeTrouble.RecordsDropped or NodeTrouble.RecordsTruncated);
        var ofPartitions = HealthRules.OfPartitions(troubled, configs);
        return new(
            $"{running.Count} of {cluster.Brokers.Count} brokers, "
                + Nouns.Count(topics.Sum(static topic => topic.Partitions.Count), "partition")
                + (quorum.IsOk ? $", controller {quorum.Value.Leader} is active" : ""),
            [.. HealthRules.OfQuorum(quorum), .. isWarning[false], .. hidden, .. ofPartitions, .. losses])
        {
            ClusterId = cluster.Id,
            Brokers = cluster.Brokers,
            Quorum = quorum.Value,
            Topics = topics,
            Warnings = [.. isWarning[true]],
            Checkups = checkups,
            Unchecked =
                [.. controllers.SelectMany(static it => it.Unchecked), .. OfObservers(cluster, quorum.Value)],
        };

        bool IsKept(ClusterProblem problem) => ignored.Keeps(problem.Node!.Value, problem.Kind);
    }

    private static async EngineTask<BrokerAnswer> AskBroker(Admin admin, BrokerDescription broker)
    {
        var directories = admin.LogDirectories.Describe(broker.Id, TimeoutMs);
        var troubles = await admin.LogDirectories.DescribeTroubles(broker.Id, TimeoutMs);
        return new(broker, await directories, troubles);
    }

    private static CheckupQueries CheckupsOf(
        ClusterQueries queries,
        ClusterDescription cluster,
        List<BrokerAnswer> answers,
        QuorumDescription? quorum)
    {
        var voters = (quorum?.Voters ?? [])
            .ToLookup(it => HealthRules.IsBehind(quorum!, it), static it => it.Id.Value);
        var brokers = cluster.Brokers.ToLookup(static it => it.IsFenced, static it => it.Id.Value);
        return new(
            queries.Client,
            brokers: [.. answers.Where(static it => it.Troubles.IsOk).Select(static it => it.Broker.Id)],
            controllers: [.. voters[false].Except(brokers[false])],
            down: [.. voters[true], .. brokers[true]]);
    }

    /// <summary>The quorum knows no address of a controller that is no voter.</summary>
    private static IEnumerable<UncheckedPart> OfObservers(
        ClusterDescription cluster, QuorumDescription? quorum) =>
        from observer in quorum?.Observers ?? []
        where !HealthRules.IsBehind(quorum!, observer) && cluster.Brokers.All(it => it.Id != observer.Id)
        select new UncheckedPart(
            observer.Id.Value,
            $"node {observer.Id}: its problems and its restart, because it is neither a voter nor a broker");

    /// <summary>Prefers a broker's own account of its disks, which has the causes.</summary>
    private static IEnumerable<ClusterProblem> OfBroker(BrokerAnswer answer)
    {
        var (broker, directories, told) = answer;
        var seen = HealthRules.OfDirectories(broker.Id, broker.Address, directories);
        if (told.Value is null)
        {
            var words = $"broker {broker.Id} does not describe its replicas";
            var unknown = HealthRules.Unknown(told, ClusterProblem.DirectoriesUnknown, words, "it runs");
            return directories.IsOk ? seen.Append(unknown with { Node = broker.Id.Value }) : seen;
        }
        var own = told.Value.ConvertAll(static it => new NodeTrouble(it.Kind, it.Subject, it.Words, it.Fix));
        return HealthRules.Merged(own, broker.Id.Value, $"broker {broker.Id}: ", seen);
    }

    /// <summary>A topic that is stored but not listed is either hidden by an ACL, or being deleted.</summary>
    private static async EngineTask<ClusterProblem[]> OfHidden(
        ClusterQueries queries, List<BrokerAnswer> answers, IReadOnlyList<TopicDescription> topics)
    {
        var unlisted = answers.SelectMany(static it => it.Directories.Value ?? [])
            .SelectMany(static it => it.Replicas, static (_, replica) => replica.Partition.Topic)
            .Except(topics.Select(static it => it.Name)).ToList();
        var described = unlisted.Count == 0
            ? []
            : queries.Require(await queries.Admin.DescribeTopics(unlisted, TimeoutMs));
        var count = described.Count(static it => it.Error == ErrorCode.TopicAuthorizationFailed);
        return count == 0 ? [] :
        [
            new(
                ClusterProblem.TopicsUnknown,
                $"this user may not see {count} of the topics, so they are not checked",
                "Allow this user Describe and DescribeConfigs on all topics"),
        ];
    }

    private sealed record BrokerAnswer(
        BrokerDescription Broker,
        AdminResult<IReadOnlyList<LogDirectoryDescription>> Directories,
        AdminResult<List<DescribeLogDirsResponseTrouble>> Troubles);
}
