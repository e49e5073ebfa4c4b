using System.Collections.Generic;
using Testbed.Log;
using Testbed.Node.Backups;
using Testbed.Node.Metadata;
using Testbed.Node.Placement;
using Testbed.Node.Repairs;
using Testbed.Node.Serving;

namespace Testbed.Node.Requests;

/// <summary>The shared dependencies of the handlers that change the cluster.</summary>
internal sealed record AdminContext(
    NodeContext Node, ControllerLink Controller, PartitionLifecycle Partitions)
{
    /// <summary>The log directories of this broker, in the order of log.dirs.</summary>
    public required IReadOnlyList<LogDirectory> Directories { get; init; }

    public required ScrubJobs Scrubs { get; init; }

    public BackupCuts Cuts => field ??= new(Node);

    public AutoCreation AutoCreation => field ??= new AutoCreation(this);
}
