using System.Collections.Generic;
using System.IO;
using Testbed.Sim.Plans;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Planted;

/// <summary>A historical or plausible bug, expressed as edits to a copy of the sources.</summary>
/// <param name="Name">In kebab-case; its witness plan has the same name.</param>
/// <param name="Promises">Ids of the promises that it breaks first.</param>
/// <param name="Edits">The source edits that introduce the bug.</param>
internal sealed record PlantedBug(
    string Name, IReadOnlyList<string> Promises, IReadOnlyList<SourceEdit> Edits)
{
    public static string WitnessFolder => Path.Combine(RepositoryFolder.Root, "tests/Planted/Witnesses");

    /// <summary>How sweeps find it; null for the usual modes in turn.</summary>
    public SearchMode? Mode { get; init; }

    /// <summary>Topics of the runs that find it have up to so many replicas.</summary>
    public int Replicas { get; init; } = 1;

    /// <summary>Brokers of the runs that find it have up to so many shards.</summary>
    public int Shards { get; init; } = 1;

    /// <summary>Whether only plans with transactions can show it.</summary>
    public bool NeedsTransactions { get; init; }

    /// <summary>Whether only plans with security can show it.</summary>
    public bool NeedsSecurity { get; init; }

    /// <summary>A plan that shows it at once.</summary>
    public string Witness => Path.Combine(WitnessFolder, $"{Name}.json");

    public override string ToString() => Name;
}
