using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using ApiKey = Testbed.Wire.ApiKey;

namespace Testbed.Testing.Simulation.Scenarios;

/// <summary>Generates the cluster and the faults of a test's run from a seed.</summary>
internal static class ScenarioDraw
{
    public const long DurationMsMax = 200_000;

    private const long FirstFaultMs = 3_000;    // brokers have started and topics exist by then
    private const int FaultsMax = 8;
    private const int SkipMax = 5;
    private const string AtRequest = "at-request";
    private const string Outage = "outage";

    /// <summary>Each kind stands as often as its weight.</summary>
    private static readonly (ClusterFaults Group, string[] Kinds)[] Groups =
    [
        (ClusterFaults.Services,
        [
            ProcessCrash.Named, PowerCut.Named, Pause.Named, Outage, Outage, AtRequest, AtRequest, AtRequest,
        ]),
        (ClusterFaults.Network,
        [
            NetworkPartition.Named, OneWayPartition.Named, ConnectionReset.Named, Stall.Named,
            MessageDelay.Named, Outage, Outage, AtRequest, AtRequest,
        ]),
        (ClusterFaults.Brokers,
            [ProcessCrash.Named, PowerCut.Named, Restart.Named, Pause.Named, RollingRestart.Named]),
        (ClusterFaults.Disks, [SlowDisk.Named, FullDisk.Named]),
        (ClusterFaults.Clocks, [ClockSkew.Named, ClockJump.Named]),
    ];

    private static readonly ApiKey[] Requests =
    [
        ApiKey.Produce,
        ApiKey.Produce,
        ApiKey.Produce,
        ApiKey.OffsetCommit,
        ApiKey.OffsetCommit,
        ApiKey.Fetch,
        ApiKey.EndTxn, ApiKey.TxnOffsetCommit,
    ];

    /// <summary>
    /// Without these, a fault could lose or refuse records through no mistake of a service.
    /// </summary>
    private static readonly KeyValuePair<string, string>[] Required =
    [
        new("log.durability", "fsync"),
        new("log.retention.ms", "-1"),
        new("log.message.timestamp.after.max.ms", $"{long.MaxValue}"),
    ];

    public static Plan Of(ulong seed, ScenarioPlan scenario, ScenarioSettings settings, long? durationMs)
    {
        var random = Prng.ForUse(seed, NodeId.None, "scenario");
        var (drawnBrokers, isLong) = (random.Chance(1, 2) ? 1 : 3, random.Chance(1, 5));
        var brokers = settings.Brokers > 0 ? settings.Brokers : drawnBrokers;
        var plan = new Plan
        {
            Seed = seed,
            Scenario = scenario,

            // A long run has outages that exceed librdkafka's session timeout of 45 s.
            DurationMs = isLong ? random.Between(120_000, DurationMsMax) : random.Between(15_000, 35_000),
            Order = random.Chance(1, 4) ? OrderPlan.Of(random.Next() >> 32) : null,
            Nodes = Nodes(random, brokers, settings.BrokerSettings),
        };
        plan = plan with { DurationMs = durationMs ?? plan.DurationMs };
        var count = random.Between(1, FaultsMax);
        var faults = Enumerable.Range(1, (int)count).Select(id => Draw(plan, settings.Faults, id));
        faults = faults.Append(settings.Faults.HasFlag(ClusterFaults.Brokers) ? Refusal(plan) : null);
        return plan with { Faults = [.. faults.OfType<Fault>().OrderBy(static fault => fault.AtMs)] };
    }

    /// <summary>Adds the settings that every run needs, because shrinking removes all it can.</summary>
    public static Plan Complete(Plan plan) => plan with
    {
        Nodes =
            [.. plan.Nodes.Select(static node => node with { Settings = node.Settings.SetItems(Required) })],
    };

    private static List<NodePlan> Nodes(Prng random, int count, IReadOnlyDictionary<string, string> given)
    {
        var replicas = Math.Min(count, 3);
        var settings = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal)
            .Add("default.replication.factor", $"{replicas}")
            .Add("min.insync.replicas", $"{(replicas + 1) / 2}")
            .Add("log.retention.timestamp.only", "true")
            .Add("offsets.topic.num.partitions", "1")
            .Add("transaction.state.log.num.partitions", "1")
            .Add("group.initial.rebalance.delay.ms", $"{random.Between(0, 1_000)}")
            .Add("replica.lag.time.max.ms", $"{random.Between(3_000, 30_000)}")
            .SetItems(given);
        return
        [
            .. Enumerable.Range(1, count).Select(id => new NodePlan
            {
                Id = id,
                Roles = id <= replicas ? ["broker", "controller"] : ["broker"],
                Settings = settings,
            }),
        ];
    }

    private static List<int> Services(Plan plan) =>
        [.. Enumerable.Range(ScenarioPlan.FirstMachine, plan.Scenario!.Machines)];

    /// <summary>Returns null if the settings allow no fault, or if the fault needs a service.</summary>
    private static Fault? Draw(Plan plan, ClusterFaults allowed, int id)
    {
        var kinds = Groups.Where(group => allowed.HasFlag(group.Group))
            .SelectMany(static group => group.Kinds.Select(kind => (group.Group, Kind: kind)))
            .ToList();
        if (kinds.Count == 0)
        {
            return null;
        }
        var random = Prng.ForUse(plan.Seed, new NodeId(id), "scenario-fault");
        var (group, kind) = kinds[random.Below(kinds.Count)];
        var atMs = random.Between(FirstFaultMs, plan.DurationMs * 3 / 4);
        var brokers = plan.Nodes.Select(static node => node.Id).ToList();
        var services = Services(plan);
        if (services.Count == 0 && group is not (ClusterFaults.Brokers or ClusterFaults.Disks))
        {
            return null;
        }
        if (kind == Outage)
        {
            return LongOutage(random, group, services[random.Below(services.Count)], plan.DurationMs) with
            {
                Id = id,
            };
        }
        var draw = new FaultDraw(
            random,
            group is ClusterFaults.Services or ClusterFaults.Clocks ? services : brokers,
            group is ClusterFaults.Network ? services : [],
            plan.Nodes[0].Disks,
            plan.DurationMs - atMs);
        var fault = kind == AtRequest
            ? AroundRequest(draw, group, services[random.Below(services.Count)])
            : FaultKinds.Find(kind)!.Draw(draw);
        return fault with { Id = id, AtMs = atMs };
    }

    /// <summary>Returns an early refusal of a service's Produce request for a quarter of the seeds.</summary>
    private static Fault? Refusal(Plan plan)
    {
        var random = Prng.ForUse(plan.Seed, NodeId.None, "scenario-refusal");
        var services = Services(plan);
        if (services.Count == 0 || !random.Chance(1, 4))
        {
            return null;
        }
        return new RefusedProduce(services[random.Below(services.Count)], random.Below(SkipMax))
        {
            Id = FaultsMax + 1, AtMs = random.Between(0, plan.DurationMs / 2),
        };
    }

    /// <summary>
    /// An early outage that can outlast the service's session, with inputs before and after it.
    /// </summary>
    private static Fault LongOutage(Prng random, ClusterFaults group, int service, long durationMs)
    {
        var forMs = random.Between(durationMs / 4, durationMs / 2);
        Fault fault = group == ClusterFaults.Services
            ? new Pause(service, forMs)
            : new NetworkPartition([service], forMs);
        return fault with { AtMs = FirstFaultMs + random.Between(0, durationMs / 4) };
    }

    /// <summary>
    /// A fault just after a service has sent a request, where random times would rarely fall.
    /// </summary>
    private static LateRequest AroundRequest(FaultDraw draw, ClusterFaults group, int service)
    {
        var random = draw.Random;
        Fault then = (group, random.Chance(1, 2)) switch
        {
            (ClusterFaults.Services, true) => new ProcessCrash(service, draw.LastingMs()),
            (ClusterFaults.Services, false) => new Pause(service, draw.LastingMs()),
            (_, true) => new NetworkPartition([service], draw.LastingMs()),
            _ => new Stall(draw.Broker(), service, draw.LastingMs()),
        };
        var api = Requests[random.Below(Requests.Length)];
        return new LateRequest(
            service, api, random.Below(SkipMax), random.Between(1, 5), then, random.Between(0, 15));
    }
}
