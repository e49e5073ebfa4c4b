using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Apis;
using Testbed.Sim;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Tests.Shared;
using Testbed.Wire;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Sim.Runs;

/// <summary>A sweep can find no bug in an API that none of its plans sends.</summary>
public sealed class ServedApisTests(ITestOutputHelper output)
{
    private const ulong SeedsMax = 30;

    /// <summary>
    /// A simulated broker has no receiver for the metrics of clients, so it hides these APIs.
    /// </summary>
    private static readonly ApiKey[] Hidden = [ApiKey.GetTelemetrySubscriptions, ApiKey.PushTelemetry];

    private static readonly string[] Features =
    [
        "changing-voters", "operator", "all-permissions", "careless-groups", "careless-transactions",
        "streams-groups", "share-groups", "upgraded-levels",
    ];

    [LongFact]
    [Trait("Set", "Slow")]
    public void Generated_plans_send_every_served_api()
    {
        var served = ApiTable.Rows.Select(static row => row.Api).Except(Hidden).ToList();
        var recipe = new PlanRecipe
        {
            DurationMs = 6_000,
            ReplicasMax = 3,
            Transactions = TransactionShare.All,
            Security = SecurityShare.All,
            Features = [.. PlanFeatures.All.Where(static it => Features.Contains(it.Name))],
        };
        var sent = new SentApis();
        for (var seed = 1UL; seed <= SeedsMax && !served.TrueForAll(sent.Versions.ContainsKey); seed++)
        {
            // Without envelopes, the network shows the APIs of the nodes' own requests.
            var plan = recipe.Draw(seed) with { Knobs = new() { ["asksWithoutEnvelope"] = (long)seed % 2 } };
            var run = new PlanRun(plan);
            run.World.Trace.AddMessageWatcher(sent);
            run.RunUntil(new Instant(0).PlusMs(plan.DurationMs));
        }
        foreach (var (api, versions) in sent.Versions)
        {
            output.WriteLine($"{api}: versions {string.Join(' ', versions)}");
        }

        Assert.Empty(served.Except(sent.Versions.Keys));
    }

    private sealed class SentApis : IMessageWatcher
    {
        public SortedDictionary<ApiKey, SortedSet<short>> Versions { get; } = [];

        public void OnSent(World world, in NetworkMessage message)
        {
            if (message.IsResponse)
            {
                Versions.TryAdd(message.Api, []);
                Versions[message.Api].Add(message.Version);
            }
        }

        public void OnReceived(World world, in NetworkMessage message, Instant leftAt)
        {
        }
    }
}
