using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Wire;

namespace Testbed.Sim.Plans;

/// <summary>
/// Generates the faults that aim at transactions: requests that arrive after their retry, and coordinators
/// that fail around a request. A plan cannot know which broker will coordinate. Therefore each broker gets
/// a copy of such a fault, which waits for a message that only a coordinator receives or sends.
/// </summary>
internal static class TransactionFaults
{
    private const int FirstId = 1_001;
    private const long MsPerFault = 1_500;
    private const long DownMsMax = 4_000;
    private const long BrokerRetryMs = 5_000;    // brokers send a transaction request again after this time
    private const int SkipMax = 4;

    private static ReadOnlySpan<ApiKey> OfClients =>
    [
        ApiKey.Produce, ApiKey.Produce, ApiKey.EndTxn, ApiKey.EndTxn, ApiKey.EndTxn,
        ApiKey.AddPartitionsToTxn, ApiKey.TxnOffsetCommit, ApiKey.InitProducerId,
    ];

    private static ReadOnlySpan<ApiKey> OfCoordinators =>
    [
        ApiKey.EndTxn, ApiKey.EndTxn, ApiKey.AddPartitionsToTxn, ApiKey.TxnOffsetCommit,
        ApiKey.WriteTxnMarkers,
    ];

    /// <summary>Returns no faults for a plan without transactions.</summary>
    public static IEnumerable<Fault> Draw(Plan plan)
    {
        var clients = plan.Clients.OfType<TransactionalPlan>().ToList();
        var brokers = plan.Nodes.Where(static node => node.IsBroker).Select(static node => node.Id).ToList();
        var random = PlanDraw.Stream(plan.Seed, "transaction-faults");
        var id = FirstId;
        var count = clients.Count == 0 ? 0 : random.Below(plan.DurationMs / MsPerFault + 2);
        for (var i = 0; i < count; i++)
        {
            var atMs = random.Below(plan.DurationMs);
            var faults = random.Below(brokers.Count > 1 ? 7 : 6) switch
            {
                < 4 => [LateFromClient(random, clients[random.Below(clients.Count)])],
                < 6 => Failovers(random, brokers),
                _ => LateFromBrokers(random, brokers),
            };
            foreach (var fault in faults)
            {
                yield return fault with { Id = id++, AtMs = atMs };
            }
        }
    }

    /// <summary>
    /// A short delay ends in the transaction after the retry. A pause makes the client a zombie that its
    /// group has replaced.
    /// </summary>
    private static LateRequest LateFromClient(Prng random, TransactionalPlan client)
    {
        var afterRetryMs = random.Between(20, random.Chance(2, 3) ? 100 + 2 * client.PauseMsMax : DownMsMax);
        var holdMs = client.RequestTimeoutMs + afterRetryMs;
        Fault then = random.Below(client is TransformerPlan ? 3 : 6) switch
        {
            0 => new Pause(client.Id, holdMs),
            1 => new ProcessCrash(client.Id, random.Between(1, 500)),
            _ => Nothing(client.Id),
        };
        var api = OfClients[random.Below(OfClients.Length)];
        return new LateRequest(client.Id, api, random.Below(SkipMax), holdMs, then, ThenAfterMs: 0);
    }

    private static List<Fault> LateFromBrokers(Prng random, List<int> brokers)
    {
        var api = random.Chance(2, 3) ? ApiKey.WriteTxnMarkers : ApiKey.AddPartitionsToTxn;
        var holdMs = random.Between(1, BrokerRetryMs + 2_000);
        var isReplaced = random.Chance(1, 2);
        return brokers.ConvertAll<Fault>(id => new LateRequest(
            id, api, random.Below(SkipMax), holdMs, isReplaced ? Failure(random, id) : Nothing(id), 1));
    }

    private static List<Fault> Failovers(Prng random, List<int> brokers)
    {
        var (api, isResponse) = (OfCoordinators[random.Below(OfCoordinators.Length)], random.Chance(1, 2));
        var holdMs = random.Between(1, 300);
        return brokers.ConvertAll<Fault>(id => new HeldMessage(
            id,
            api,
            isResponse,
            random.Below(SkipMax),
            holdMs,
            Failure(random, id),
            (isResponse ? 0 : holdMs) + random.Between(0, 10)));
    }

    private static Fault Failure(Prng random, int broker) => random.Below(4) switch
    {
        0 => new ProcessCrash(broker, random.Between(1, DownMsMax)),
        1 => new PowerCut(broker, random.Between(1, DownMsMax / 4)),
        2 => new Pause(broker, random.Between(1, DownMsMax)),
        _ => new NetworkPartition([broker], random.Between(1, DownMsMax)),
    };

    /// <summary>A delayed request needs a second fault, and this pause is too short to matter.</summary>
    private static Pause Nothing(int node) => new(node, 1);
}
