using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Maintenance.Stops;

namespace Testbed.Maintenance.Procedures;

/// <summary>Follows a procedure, to show its progress or to judge it.</summary>
internal interface IProcedureWatcher
{
    /// <summary>The procedure is about to change something, or would do so without its dry run.</summary>
    void OnAction(string words);

    /// <summary>The operator should know this, although the procedure goes on.</summary>
    void OnNote(string words);

    /// <summary>The procedure waits for this reason, which it repeats at each look.</summary>
    void OnWaiting(string words);

    /// <summary>
    /// The procedure has failed for this reason, and now takes time to leave a known state.
    /// </summary>
    void OnFailing(string words);

    /// <summary>The next action gives the partition these replicas.</summary>
    void OnPlanned(TopicPartition partition, IReadOnlyList<int> replicas);

    /// <summary>A check whether the node may stop begins.</summary>
    void OnChecking(int node);

    /// <summary>That check has found no obstacle.</summary>
    void OnAllowed(int node, StopVerdict verdict);
}
