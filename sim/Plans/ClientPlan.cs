using System.Text.Json.Serialization;

namespace Testbed.Sim.Plans;

/// <summary>
/// Describes a simulated client machine and the workload that it runs for the plan's duration.
/// </summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(ProducerPlan), "producer")]
[JsonDerivedType(typeof(KeyedProducerPlan), "keyed-producer")]
[JsonDerivedType(typeof(TopicLifePlan), "topic-life")]
[JsonDerivedType(typeof(ConsumerPlan), "consumer")]
[JsonDerivedType(typeof(GroupMemberPlan), "group-member")]
[JsonDerivedType(typeof(DeleterPlan), "deleter")]
[JsonDerivedType(typeof(ReassignerPlan), "reassigner")]
[JsonDerivedType(typeof(MoverPlan), "mover")]
[JsonDerivedType(typeof(TunerPlan), "tuner")]
[JsonDerivedType(typeof(StaleLeaderPlan), "stale-leader")]
[JsonDerivedType(typeof(StrangerPlan), "stranger")]
public abstract record ClientPlan
{
    /// <summary>The client's node id, from 101 to 1000.</summary>
    [JsonPropertyOrder(-1)]
    public required int Id { get; init; }

    public required string Topic { get; init; }
}
