using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim.Plans;

/// <summary>Draws and validates <see cref="TopicPlan.FirstOffset"/>.</summary>
internal static class HighOffsets
{
    private const long FirstOffsetMax = 1L << 53;
    private const int DistanceMax = 200;

    public static Plan AddTo(Plan plan, Prng random) => plan with
    {
        Topics = [.. plan.Topics.Select(it => Fits(plan, it) ? it with { FirstOffset = Draw(random) } : it)],
    };

    public static IEnumerable<string> Problems(Plan plan) => plan.Topics
        .Where(it => it.FirstOffset is < 0 or > FirstOffsetMax || (it.FirstOffset > 0 && !Fits(plan, it)))
        .Select(it => Fits(plan, it) ? $"topics: {it.Name} needs a firstOffset of 0..{FirstOffsetMax}."
            : $"topics: {it.Name} cannot have a firstOffset, because its clients expect offset 0.");

    /// <summary>Returns an offset just below 2^31 or 2^32.</summary>
    private static long Draw(Prng random) => (1L << (int)random.Between(31, 32)) - random.Below(DistanceMax);

    private static bool Fits(Plan plan, TopicPlan topic) => plan.IsChurned(topic) || (!topic.IsCompacted
        && plan.Clients.All(client => client.Topic != topic.Name || client
            is (ProducerPlan and not TopicLifePlan) or ConsumerPlan or GroupMemberPlan or DeleterPlan
            or OperatorPlan or TransactionalPlan or CommittedReaderPlan or StaleLeaderPlan or StrangerPlan
            or CarelessPlan));
}
