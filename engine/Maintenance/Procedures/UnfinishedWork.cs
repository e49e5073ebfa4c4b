using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Moves;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Stops;

namespace Testbed.Maintenance.Procedures;

/// <summary>
/// Turns the notes of running and interrupted procedures into warnings of `testbed health`.
/// </summary>
internal static class UnfinishedWork
{
    public const string Kind = "procedure-unfinished";

    public static async EngineTask<List<ClusterProblem>> Find(ClusterQueries queries)
    {
        List<(string Text, long Number)> notes;
        try
        {
            notes = await new ClusterNotes(queries).Read();
        }
        catch (MaintenanceException)
        {
            return [];    // the check itself reports a silent cluster
        }
        var claims = notes.Select(static it => ClaimEntry.Of(it.Text, it.Number)).OfType<ClaimEntry>();
        var throttled = notes.Select(static it => ReplacedRates.Of(it.Text)?.Broker).OfType<int>();
        return [.. claims.Select(Of).Distinct(), .. throttled.Distinct().Select(OfThrottled)];
    }

    private static ClusterProblem Of(ClaimEntry entry) => new(
        Kind,
        $"testbed maintain {entry.Procedure} "
            + (entry.Owner == ClaimEntry.Nobody ? "has stopped" : "is running, or was interrupted,")
            + $" at node {entry.Node}",
        "If it has ended, run it again. Once the node is back, testbed maintain wait also forgets this");

    private static ClusterProblem OfThrottled(int broker) => new(
        Kind,
        $"broker {broker} has the throttle of a procedure that moves replicas",
        "If that has ended, testbed maintain wait puts back the former throttle");
}
