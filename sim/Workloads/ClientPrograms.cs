using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;

namespace Testbed.Sim.Workloads;

/// <summary>Starts the workload that the plan specifies for each client machine.</summary>
internal sealed class ClientPrograms(Cluster cluster, ExpectedState expected)
{
    public const long RequestTimeoutMs = 5_000;

    // By user. Clients share them, because each instance hashes a SCRAM password 4,096 times.
    private readonly Dictionary<string, SaslCredentials> _credentials = [];
    private readonly List<CarelessIdentity> _identities = [];
    private readonly Dictionary<string, RawLog[]> _rawLogs = [];    // by topic
    private readonly ExpectedSchemas _schemas = new();

    public void Start(ClientPlan client, IShard shard)
    {
        switch (client)
        {
            case KeyedProducerPlan plan:
                _ = new KeyedProducerProgram(Context(shard), expected.Topic(plan.Topic), plan).Run();
                break;
            case TopicLifePlan plan:
                _ = new TopicLifecycleProgram(Context(shard), expected.Topic(plan.Topic).Plan, plan).Run();
                break;
            case ProducerPlan plan:
                _ = new ProducerProgram(Context(shard), expected.Topic(plan.Topic), plan).Run();
                break;
            case ConsumerPlan plan:
                _ = new ConsumerProgram(Context(shard), expected.Topic(plan.Topic), plan).Follow();
                break;
            case GroupMemberPlan plan:
                _ = new GroupMemberProgram(Context(shard), expected.Topic(plan.Topic), plan).Run();
                break;
            case DeleterPlan plan:
                _ = new DeleterProgram(Context(shard), expected.Topic(plan.Topic), plan).Run();
                break;
            case ReassignerPlan plan:
                _ = new ReassignerProgram(
                    Context(shard), Operated(plan), plan, [.. cluster.Brokers]).Run();
                break;
            case MoverPlan plan:
                _ = new MoverProgram(Context(shard), Operated(plan), plan, cluster.Plan.Nodes).Run();
                break;
            case TunerPlan plan:
                _ = new TunerProgram(Context(shard), Operated(plan), plan).Run();
                break;
            case ReconfigurerPlan plan:
                _ = new ReconfigurerProgram(Context(shard), plan, cluster.Plan).Run();
                break;
            case ChurnerPlan plan:
                _ = new ChurnerProgram(Context(shard), expected.Topic(plan.Topic), plan).Run();
                break;
            case ClusterAdminPlan plan:
                _ = new ClusterAdminProgram(new AdminLine(Context(shard), cluster.Plan), plan).Run();
                break;
            case QuorumAdminPlan plan:
                _ = new QuorumAdminProgram(new AdminLine(Context(shard), cluster.Plan), plan).Run();
                break;
            case StaleLeaderPlan plan:
                _ = new StaleLeaderProgram(
                    Context(shard), expected.Topic(plan.Topic), plan, cluster.ControllerAddresses).Run();
                break;
            case StrangerPlan plan:
                _ = new ForeignVoterProgram(
                    Context(shard), plan, [.. cluster.Controllers], cluster.ControllerAddresses).Run();
                break;
            case AccessAdminPlan plan:
                _ = new AccessAdminProgram(Context(shard), plan, cluster.Plan, cluster.Oracles.Access!).Run();
                break;
            case TenantPlan plan:
                _ = new TenantProgram(Context(shard), plan, cluster.Plan, cluster.Oracles.Access!).Run();
                break;
            default:
                StartTransactional(client, shard);
                break;
        }
    }

    /// <summary>
    /// Starts a consumer that reads a whole topic and checks it against the recorded history.
    /// </summary>
    public void StartReader(TopicPlan topic, IShard shard)
    {
        if (cluster.Plan.IsTransactional(topic.Name))
        {
            var plan = new CommittedReaderPlan { Id = shard.Id.Node.Value, Topic = topic.Name };
            _ = new CommittedReaderProgram(Context(shard), expected.Topic(topic.Name), plan).ReadBack();
        }
        else if (_rawLogs.ContainsKey(topic.Name))
        {
            _ = RawProgram(Context(shard), topic.Name).ReadBack();
        }
        else if (topic.IsCompacted)
        {
            _ = new KeyedReader(Context(shard), expected.Topic(topic.Name)).Run();
        }
        else
        {
            var plan = new ConsumerPlan { Id = shard.Id.Node.Value, Topic = topic.Name };
            _ = new ConsumerProgram(Context(shard), expected.Topic(topic.Name), plan).ReadBack();
        }
    }

    private void StartTransactional(ClientPlan client, IShard shard) => _ = client switch
    {
        TransactionalProducerPlan plan =>
            new TransactionalProducerProgram(Context(shard, plan.RequestTimeoutMs), plan).Run(),
        TransformerPlan plan => new TransformerProgram(Context(shard, plan.RequestTimeoutMs), plan).Run(),
        CommittedReaderPlan plan =>
            new CommittedReaderProgram(Context(shard), expected.Topic(plan.Topic), plan).Follow(),
        CarelessPlan plan => new CarelessClient(Context(shard), plan, cluster.Plan, _identities).Run(),
        SharePlan plan => new ShareClient(Context(shard), plan).Run(cluster.Plan, cluster.Oracles.Shares!),
        RawRecordsPlan plan => RawProgram(Context(shard), plan.Topic).Run(plan),
        RegistryUserPlan plan => new RegistryUserProgram(Context(shard), cluster, plan, _schemas).Run(),
        VersionChangerPlan plan => new VersionChangerProgram(Context(shard), plan).Run(),
        _ => throw new InvariantException($"client {client.Id} has an unknown kind of plan"),
    };

    /// <summary>
    /// Returns the expected state of an admin client's topic. An internal topic gets a placeholder, because
    /// brokers create it themselves and no client reads it.
    /// </summary>
    private ExpectedTopic Operated(OperatorPlan plan) => expected.Find(plan.Topic) ?? new ExpectedTopic(
        new TopicPlan
        {
            Name = plan.Topic,
            Partitions = BrokerSettings.OffsetsPartitionsMax,
            Configs = TextOrder.Empty<string>().Add("cleanup.policy", "compact"),
        },
        new ClientHistory());

    private RawRecordsProgram RawProgram(ClientContext client, string topic)
    {
        var indexes = Enumerable.Range(0, expected.Topic(topic).Plan.Partitions);
        _rawLogs.TryAdd(topic, [.. indexes.Select(index => new RawLog(new TopicPartition(topic, index)))]);
        return new RawRecordsProgram(client, new RawTopic(client, cluster, _rawLogs[topic]));
    }

    private ClientContext Context(IShard shard, long requestTimeoutMs = RequestTimeoutMs) => new(
        shard,
        expected,
        new ClusterClient(shard, new ClusterOptions
        {
            Bootstrap = cluster.Bootstrap,
            Connections = new ConnectionOptions { Security = SecurityOf(shard.Id.Node) },
            RequestTimeoutMs = requestTimeoutMs,
            AllowAutoTopicCreation = false,    // the expected state has only the plan's topics
        }),
        expected.History.AddClient($"client {shard.Id.Node} since {expected.Now} s"));

    private ConnectionSecurity SecurityOf(NodeId client)
    {
        var isApp = cluster.Plan.Clients.Any(
            one => one.Id == client.Value && one is ProducerPlan or ConsumerPlan);
        var user = isApp ? SimUsers.App : SimUsers.Admin;
        if (cluster.Plan.Security is not { } security)
        {
            return ConnectionSecurity.Plaintext;
        }
        _credentials.TryAdd(user, SimUsers.Credentials(security.Mechanism, user));
        return new ConnectionSecurity { Sasl = _credentials[user] };
    }
}
