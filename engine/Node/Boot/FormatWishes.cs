using System.Collections.Generic;
using Testbed.Node.Quorum;

namespace Testbed.Node.Boot;

/// <summary>The options of `testbed format` that are not node settings.</summary>
public sealed record FormatWishes
{
    /// <summary>Skips formatted directories instead of failing (--ignore-formatted).</summary>
    public bool SparesFormatted { get; init; }

    /// <summary>
    /// The initial voters of a dynamic quorum (KIP-853), with their metadata directory ids. Empty for a
    /// static quorum or a node that joins an existing quorum.
    /// </summary>
    public IReadOnlyList<Voter> Founders { get; init; } = [];

    /// <summary>Makes this controller the only initial voter (--standalone).</summary>
    public bool IsStandalone { get; init; }
}
