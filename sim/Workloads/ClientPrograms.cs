using System.Collections.Immutable;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;

namespace Testbed.Sim.Workloads;

/// <summary>Starts the workload that the plan specifies for each client machine.</summary>
internal sealed class ClientPrograms(Cluster cluster, Ghost ghost)
{
    public const long RequestTimeoutMs = 5_000;

    public void Start(ClientPlan client, IShard shard)
    {
        switch (client)
        {
            case KeyedProducerPlan plan:
                _ = new KeyedProducerProgram(Seat(shard), ghost.Topic(plan.Topic), plan).Run();
                break;
            case TopicLifePlan plan:
                _ = new TopicLifeProgram(Seat(shard), ghost.Topic(plan.Topic).Plan, plan).Run();
                break;
            case ProducerPlan plan:
                _ = new ProducerProgram(Seat(shard), ghost.Topic(plan.Topic), plan).Run();
                break;
            case ConsumerPlan plan:
                _ = new ConsumerProgram(Seat(shard), ghost.Topic(plan.Topic), plan).Follow();
                break;
            case GroupMemberPlan plan:
                _ = new GroupMemberProgram(Seat(shard), ghost.Topic(plan.Topic), plan).Run();
                break;
            case DeleterPlan plan:
                _ = new DeleterProgram(Seat(shard), ghost.Topic(plan.Topic), plan).Run();
                break;
            case ReassignerPlan plan:
                _ = new ReassignerProgram(
                    Seat(shard), Operated(plan), plan, [.. cluster.Brokers]).Run();
                break;
            case MoverPlan plan:
                _ = new MoverProgram(Seat(shard), Operated(plan), plan, cluster.Plan.Nodes).Run();
                break;
            case TunerPlan plan:
                _ = new TunerProgram(Seat(shard), Operated(plan), plan).Run();
                break;
            case StaleLeaderPlan plan:
                _ = new StaleLeaderProgram(
                    Seat(shard), ghost.Topic(plan.Topic), plan, cluster.ControllerAddresses).Run();
                break;
            case StrangerPlan plan:
                _ = new StrangerProgram(
                    Seat(shard), plan, [.. cluster.Controllers], cluster.ControllerAddresses).Run();
                break;
            default:
                throw new InvariantException($"client {client.Id} has a program");
        }
    }

    /// <summary>
    /// Starts a consumer that reads a whole topic and checks it against the recorded history.
    /// </summary>
    public void StartReader(TopicPlan topic, IShard shard)
    {
        if (topic.IsCompacted)
        {
            _ = new KeyedReader(Seat(shard), ghost.Topic(topic.Name)).Run();
        }
        else
        {
            var plan = new ConsumerPlan { Id = shard.Id.Node.Value, Topic = topic.Name };
            _ = new ConsumerProgram(Seat(shard), ghost.Topic(topic.Name), plan).ReadBack();
        }
    }

    /// <summary>
    /// Returns the expected state of an admin client's topic. __consumer_offsets gets a placeholder, because
    /// brokers create it themselves and no client reads it.
    /// </summary>
    private TopicGhost Operated(OperatorPlan plan) => ghost.Find(plan.Topic) ?? new TopicGhost(
        new TopicPlan
        {
            Name = plan.Topic,
            Partitions = BrokerSettings.OffsetsPartitionsMax,
            Configs = ImmutableSortedDictionary<string, string>.Empty.Add("cleanup.policy", "compact"),
        },
        new ClientHistory());

    private ClientSeat Seat(IShard shard) => new(
        shard,
        ghost,
        new ClusterClient(shard, new ClusterOptions
        {
            Bootstrap = cluster.Bootstrap,
            RequestTimeoutMs = RequestTimeoutMs,
            AllowAutoTopicCreation = false,    // the expected state has only the plan's topics
        }),
        ghost.History.AddClient($"client {shard.Id.Node} since {ghost.Now} s"));
}
