using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Maintenance.Procedures;
using Testbed.Maintenance.Stops;

namespace Testbed.Sim.Runs;

/// <summary>Ignores the progress of a procedure.</summary>
internal sealed class SilentWatcher : IProcedureWatcher
{
    public void OnAction(string words)
    {
    }

    public void OnNote(string words)
    {
    }

    public void OnWaiting(string words)
    {
    }

    public void OnFailing(string words)
    {
    }

    public void OnPlanned(TopicPartition partition, IReadOnlyList<int> replicas)
    {
    }

    public void OnChecking(int node)
    {
    }

    public void OnAllowed(int node, StopVerdict verdict)
    {
    }
}
