using Testbed.Foundation;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Workloads;

/// <summary>The workloads that the clients' histories judge. They also run against real nodes.</summary>
internal static class HistoryPrograms
{
    public static EngineTask Run(ClientContext client, ClientPlan plan)
    {
        var topic = client.Expected.Operated(plan.Topic);
        return plan switch
        {
            KeyedProducerPlan it => new KeyedProducerProgram(client, topic, it).Run(),
            ProducerPlan it => new ProducerProgram(client, topic, it).Run(),
            ConsumerPlan it => new ConsumerProgram(client, topic, it).Follow(),
            GroupMemberPlan it => new GroupMemberProgram(client, topic, it).Run(),
            DeleterPlan it => new DeleterProgram(client, topic, it).Run(),
            TunerPlan it => new TunerProgram(client, topic, it).Run(),
            TransactionalProducerPlan it => new TransactionalProducerProgram(client, it).Run(),
            TransformerPlan it => new TransformerProgram(client, it).Run(),
            CommittedReaderPlan it => new CommittedReaderProgram(client, topic, it).Follow(),
            _ => throw new InvariantException($"client {plan.Id} has an unknown kind of plan"),
        };
    }

    /// <summary>Reads a whole topic, and checks it against the recorded history.</summary>
    public static EngineTask ReadBack(ClientContext client, Plan plan, TopicPlan read)
    {
        var (id, topic) = (client.Node.Value, client.Expected.Topic(read.Name));
        return plan.IsTransactional(read.Name)
            ? new CommittedReaderProgram(client, topic, new() { Id = id, Topic = read.Name }).ReadBack()
            : read.IsCompacted ? new KeyedReader(client, topic).Run()
            : new ConsumerProgram(client, topic, new() { Id = id, Topic = read.Name }).ReadBack();
    }
}
