using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Clients;

namespace Testbed.Testing.Simulation.Runs;

/// <summary>Finds the groups that have read records and, when all is quiet, not committed them.</summary>
internal sealed class UncommittedWork(ScenarioRun run)
{
    /// <summary>The place of one such record for each group, after the last RunUntilQuiet.</summary>
    public Dictionary<string, string> Places { get; } = [];

    /// <summary>Time that passes first, for services that commit on a slow timer.</summary>
    public long GraceMs { get; set; }

    public static UncommittedWork Of(ScenarioRun run) => run.Parts.Get(() => new UncommittedWork(run));

    public void OnQuiet()
    {
        if (GraceMs > 0)
        {
            run.Advance(run.World.Now.PlusMs(GraceMs));
        }
        Places.Clear();
        var members = run.Services.Where(static service => service.IsRunning)
            .SelectMany(static service => service.Host!.Clients.OfType<ConsumerSession>())
            .Where(static session => session.Calls.HasJoined);
        foreach (var session in members)
        {
            foreach (var held in session.Assignment.All)
            {
                var due = session.Settings.AutoCommits ? held.Stored?.Offset.Value ?? 0 : 0;
                var next = Math.Max(held.Committed.Value, run.Work.TransactedEndOf(held.Id));
                if (session.Calls.LastRead.TryGetValue(held.Id, out var last) && last >= Math.Max(next, due))
                {
                    Places.TryAdd(session.Settings.Group.GroupId, ToldRecord.PlaceOf(held.Id, last));
                }
            }
        }
    }
}
