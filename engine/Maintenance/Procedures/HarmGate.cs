using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;

namespace Testbed.Maintenance.Procedures;

/// <summary>
/// The two questions before a step that can harm: would the node start again, and does a verified copy of
/// its data remain? <see cref="StopCheck"/> asks the first one too, for a node that stops alone.
/// </summary>
internal sealed class HarmGate(ProcedureRun run, HealthWaits health)
{
    private const int NamesMax = 5;

    private List<ScrubReport> _unverified = [];

    /// <param name="nodes">The nodes that are to stop. They need not answer.</param>
    /// <param name="getsDirectories">
    /// True if they get other directories, which mends a problem of those.
    /// </param>
    public async EngineTask RequireReturn(IReadOnlyList<int> nodes, bool getsDirectories)
    {
        var blocked = (await health.RestartObstacles(mayBeSilent: nodes)).Find(it =>
            !(getsDirectories && it.IsOfDirectories) && nodes.Any(id => it.Node == id || it.Peer == id));
        if (blocked is not null)
        {
            var node = nodes.Contains(blocked.Node ?? -1) ? blocked.Node : blocked.Peer;
            throw new MaintenanceException(
                StopCause.NotHealthy,
                $"node {node} could not return after its stop: {blocked.Words}. {blocked.Fix}");
        }
    }

    /// <summary>
    /// Lets the other replicas of the broker's partitions read their files. A replica with damage repairs
    /// itself meanwhile, and otherwise no longer counts as a copy.
    /// </summary>
    public async EngineTask VerifyCopies(int broker)
    {
        _unverified = await Unverified(broker, topic: null);

        // An election interrupts the reading of a replica, so a topic is read again before a refusal.
        var needed = _unverified is [] ? [] : Needed(await run.Ask(() => IsrSurvey.Run(run.Queries)), broker);
        var doubted = needed.Where(name => _unverified.Exists(it => it.Partition == name));
        foreach (var topic in doubted.Select(static it => it.Topic).Distinct().ToList())
        {
            _unverified.RemoveAll(it => it.Partition?.Topic == topic);
            _unverified.AddRange(await Unverified(broker, topic));
        }
        await RequireCopies(broker);
    }

    public async EngineTask RequireCopies(int broker)
    {
        if (LastCopies(await run.Ask(() => IsrSurvey.Run(run.Queries)), broker) is { } words)
        {
            throw new MaintenanceException(StopCause.LastCopy, words);
        }
    }

    /// <summary>Returns why the broker's files are still needed, or null.</summary>
    public string? LastCopies(IsrSurvey survey, int broker)
    {
        if (Needed(survey, broker) is not [var name, ..] needed)
        {
            return null;
        }
        var flaw = survey.Partitions[name].SurelyInSync.Select(id => FlawOf(name, id))
            .OfType<ScrubReport>().FirstOrDefault();
        var names = HealthRules.Named(needed.Select(static it => $"{it}"), NamesMax);
        return $"no other broker has all records of {names}. " + (flaw is null
            ? "Start their other brokers, or give them one with testbed reassign-partitions"
            : $"The copy of {name} on broker {flaw.Broker} is not verified: {flaw.Words}. See testbed scrub");
    }

    /// <summary>A broker that is down has left the ISR, so this looks for another member.</summary>
    private List<TopicPartition> Needed(IsrSurvey survey, int broker) =>
    [
        .. from it in survey.Partitions
           where it.Value.Replicas.Contains(broker)
               && it.Value.SurelyInSync.TrueForAll(id => id == broker || FlawOf(it.Key, id) is not null)
           select it.Key,
    ];

    private async EngineTask<List<ScrubReport>> Unverified(int broker, string? topic)
    {
        ClusterScrub? scrub = null;
        scrub = new ClusterScrub(topic, broker: null, run.Options.ThrottleBytesPerSecond)
        {
            SharedWith = broker,
            OnProgress = () => run.Watcher.OnWaiting(
                $"the other brokers have verified {scrub!.CheckedBytes / 1_000_000} of "
                + $"{scrub.TotalBytes / 1_000_000} MB"),
        };
        var reports = await run.Ask(() => scrub.Run(run.Queries));
        foreach (var report in reports.Where(static it => it.IsUnable))
        {
            run.Note($"broker {report.Broker} runs Kafka or an earlier release, so its copies are not read");
        }
        return reports.FindAll(static it => !it.IsReadable && !it.IsUnable);
    }

    private ScrubReport? FlawOf(TopicPartition partition, int broker) =>
        _unverified.Find(it => it.Broker == broker && (it.Partition ?? partition) == partition);
}
