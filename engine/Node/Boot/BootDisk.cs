using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Node.Boot;

/// <summary>The state of one entry of log.dirs, collected during startup.</summary>
internal sealed class BootDisk(IDisk disk)
{
    public IDisk Disk { get; } = disk;

    /// <summary>The directory's meta.properties; null for a new directory.</summary>
    public MetaProperties? Meta { get; set; }

    /// <summary>The directory's entries; empty until it has been listed.</summary>
    public IReadOnlyList<string> Names { get; set; } = [];

    /// <summary>
    /// An error message if the directory is unusable and must start offline; otherwise null.
    /// </summary>
    public string? Refusal { get; set; }

    /// <summary>
    /// True if an fsync failed in the directory and its volume has not been remounted since.
    /// </summary>
    public bool NeedsMount { get; set; }

    public bool IsUsable => Refusal is null;
}
