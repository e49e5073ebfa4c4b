using System.Collections.Generic;

namespace Testbed.Tests.Engine.Node.Quorum;

/// <summary>A mistake that a quorum could make, as changes to a copy of the core's sources.</summary>
/// <param name="Name">In words.</param>
/// <param name="Edits">A text that the sources have exactly once, and what takes its place.</param>
internal sealed record PlantedRaftBug(string Name, IReadOnlyList<(string Before, string After)> Edits)
{
    public override string ToString() => Name;
}
