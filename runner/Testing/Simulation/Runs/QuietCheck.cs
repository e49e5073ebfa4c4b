using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Servers;

namespace Testbed.Testing.Simulation.Runs;

/// <summary>Decides whether the cluster and the services have finished all their work.</summary>
/// <remarks>
/// These are the signs of work, each with the time for which it counts:
/// <list type="bullet">
/// <item>A record is read or written, a new offset is stored or committed, or a Kafka call has waited for a
/// second. No limit.</item>
/// <item>A service has got a record, and has not called Consume again. Limit: one minute.</item>
/// <item>An HTTP call, a database commit, a FakeCall, or a failed call without a retry. Limit: two minutes
/// after the other work and the last failed call.</item>
/// <item>A service has closed its consumer, and its group has records left. Limit: two minutes after the
/// other work.</item>
/// <item>An input topic is unread, a restarted service does not consume yet, or a program has made no call.
/// Limit: two minutes after the service's start.</item>
/// <item>A program makes calls, but has no consumer yet. Limit: 30 s after its start.</item>
/// </list>
/// <para>
/// A call that has had the same result three times is taken for polling, and stops counting as work. A write
/// may repeat once more for each input before it is taken for polling.
/// </para>
/// </remarks>
internal sealed class QuietCheck(ScenarioRun run, TimeSpan quietFor)
{
    private const long ShortCallMs = 1_000;    // shorter calls, such as regular lookups, are no sign of work

    private Instant _busyAt = run.World.Now;
    private Instant _pendingAt;
    private string _reason = "";

    /// <summary>Returns the latest sign of work, or null if there has been none for long enough.</summary>
    public string? Unfinished()
    {
        if (Work() is { } work)
        {
            (_busyAt, _reason) = (run.World.Now, work);
        }
        else if (run.Cluster.ActiveAt > _busyAt)
        {
            (_busyAt, _reason) =
                (run.Cluster.ActiveAt, "a service keeps reading or writing; use RunFor or RunUntil");
        }
        _pendingAt = run.Work.IsPending || GroupLag.AwaitsNewConsumer(run)
            ? run.World.Now
            : Instant.Max(_pendingAt, run.Work.ActiveAt);

        // A short failure can begin and end between two checks.
        var doubtEnd = Instant.Max(_busyAt, run.Aimed.Failing.EndsAt ?? default).PlusMs(CallWork.DoubtMs);
        var since = Instant.Max(_busyAt, Instant.Min(_pendingAt, doubtEnd));
        var isQuiet = run.World.Now.Ticks - since.Ticks >= quietFor.Ticks && Work() is null;
        run.Aimed.IsAwaited = !isQuiet;
        return isQuiet ? null : _reason;
    }

    /// <summary>Returns the work that a client of a service has left, or null.</summary>
    public static string? WorkOfClients(ScenarioRun run)
    {
        var running = run.Services.Where(static service => service.IsRunning).ToList();
        if (running.Find(static service => service.Host!.Process.LongestCallMs > ShortCallMs) is { } waiting)
        {
            return $"{waiting.Name} waits for the result of a client call";
        }
        var clients = running.SelectMany(static service => service.Host!.Clients).ToList();
        return running
            .SelectMany(service => service.Host!.Clients.Select(client =>
                client.Unfinished(clients) is { } work ? $"{service.Name} {work}" : null))
            .FirstOrDefault(static work => work is not null);
    }

    private string? Work()
    {
        if (run.World.Now < run.Aimed.AllEndAt || run.Services.Any(static service => service.IsStopping))
        {
            return "the faults have not ended";
        }
        if (run.World.Now < run.Holds.EndsAt)
        {
            return "a thread is held";
        }
        if (BridgedServers.Of(run.Parts).HasOrphans)
        {
            return "a database server still works for a client that is gone";
        }
        if (run.Journal.UnstoredCount > 0)
        {
            return $"{run.Journal.UnstoredCount} inputs are not stored";
        }
        if (run.Services.FirstOrDefault(static service => service.IsAwaited) is { } down)
        {
            return $"{down.Name} keeps ending with an exception";
        }
        foreach (var partition in run.Cluster.Partitions)
        {
            if (run.Cluster.Leader(partition) is not { } leader || leader.HighWatermark < leader.End)
            {
                return $"{partition} has no leader, or has records that are not replicated";
            }
            if (leader.LastStable < leader.HighWatermark)
            {
                return $"{partition} has an open transaction";
            }
        }
        return WorkOfClients(run);
    }
}
