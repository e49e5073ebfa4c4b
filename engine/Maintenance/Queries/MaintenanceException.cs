using System;
using System.Collections.Generic;

namespace Testbed.Maintenance.Queries;

/// <summary>Ends a check or a procedure. The message tells the operator why, and what to do.</summary>
internal sealed class MaintenanceException(StopCause cause, string message) : Exception(message)
{
    public StopCause Cause => cause;

    /// <summary>The nodes that a procedure has acted on, and that are not known to run now.</summary>
    public IReadOnlyList<int> Stopped { get; init; } = [];
}
