using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Clients;

namespace Testbed.Testing.Simulation.Runs;

/// <summary>Finds records that still wait for a group, as opposed to those that it has passed.</summary>
internal static class GroupLag
{
    /// <summary>
    /// Whether a running service has closed its consumer while its group has records left. Frameworks do that
    /// after an error, and build another consumer after a pause.
    /// </summary>
    public static bool AwaitsNewConsumer(ScenarioRun run)
    {
        var closed = Hosts(run).SelectMany(static host => host.Calls.Consumers)
            .Where(static one => one.IsClosed)
            .Select(static one => one.Group.GroupId)
            .Except(Sessions(run).Select(static one => one.Settings.Group.GroupId));
        var facts = ClientFacts.Of(run.Parts);
        return closed.Any(group => run.Cluster.Partitions.Any(partition =>
            facts.GroupsOf(partition.Topic).Contains(group)
            && facts.NextOffset(group, partition) < run.Cluster.Leader(partition)?.LastStable.Value));
    }

    /// <summary>Whether each group that reads the record's topic has yet to get past the record.</summary>
    public static bool Waits(ScenarioRun run, string place)
    {
        var (name, offset) = ToldRecord.PartsOf(place);
        var facts = ClientFacts.Of(run.Parts);
        var partitions = run.Cluster.Partitions.Where(one => $"{one}" == name);
        return run.Services.Count > 0 && partitions.Any(partition =>
            facts.GroupsOf(partition.Topic).All(group => facts.NextOffset(group, partition) <= offset)
            && !Sessions(run).Any(session => IsPast(session, partition, offset)));
    }

    private static bool IsPast(ConsumerSession session, TopicPartition partition, long offset) =>
        session.Assignment.All.Exists(
            held => held.Id == partition && session.Fetched.NextOffset(held).Value > offset);

    private static IEnumerable<ProcessHost> Hosts(ScenarioRun run) =>
        run.Services.Where(static service => service.IsRunning).Select(static service => service.Host!);

    private static IEnumerable<ConsumerSession> Sessions(ScenarioRun run) =>
        Hosts(run).SelectMany(static host => host.Clients.OfType<ConsumerSession>());
}
