using System.Collections.Generic;
using System.Linq;
using Testbed.Maintenance.Planning;
using Testbed.Runner.Commands.Partitions;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Tests.Runner;

/// <summary>Builds layouts for the tests of plans by size, and measures them.</summary>
internal static class Layouts
{
    /// <summary>Returns brokers from 1 on, with the directory /a. A letter is a rack, a dot none.</summary>
    public static List<BrokerLayout> Brokers(string racks) =>
        [.. racks.Select((rack, i) => new BrokerLayout(i + 1, rack == '.' ? null : $"{rack}", [new("/a")]))];

    /// <summary>Returns a partition for each size, all on the same brokers.</summary>
    public static List<PartitionLayout> Topic(string name, int[] brokers, params IEnumerable<long> sizes) =>
        [.. sizes.Select((size, index) => Partition(name, index, size, brokers))];

    public static PartitionLayout Partition(string topic, int index, long size, IEnumerable<int> brokers) =>
        new(new(topic, index), [.. brokers.Select(broker => new ReplicaLayout(broker, "/a", size))]);

    /// <summary>Returns partitions of three replicas, which go round the brokers.</summary>
    public static List<PartitionLayout> Striped(int brokerCount, IEnumerable<long> sizes) =>
    [
        .. sizes.Select((size, index) =>
            Partition("t", index, size, Enumerable.Range(index, 3).Select(one => (one % brokerCount) + 1))),
    ];

    public static BalanceGoal Drain(string text) => new() { Drains = [.. ReassignFlags.ParseDrain(text)] };

    public static long[] BytesAfter(this BalancePlan plan) =>
        [.. plan.Brokers.Select(broker => plan.HeldAfter(broker.Id).Sum(static one => one.SizeBytes))];

    public static int[] CountsAfter(this BalancePlan plan) =>
        [.. plan.Brokers.Select(broker => plan.HeldAfter(broker.Id).Count())];

    public static int[] LeadersAfter(this BalancePlan plan) =>
        [.. plan.Brokers.Select(broker => plan.After.Count(one => one.Replicas[0].Broker == broker.Id))];

    public static string Text(this BalancePlan plan) =>
        Output.Json(ReplicaList.JsonOf(new BalanceReport(plan).Proposed()));

    private static IEnumerable<ReplicaLayout> HeldAfter(this BalancePlan plan, int broker) =>
        plan.After.SelectMany(static one => one.Replicas).Where(one => one.Broker == broker);
}
