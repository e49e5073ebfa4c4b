namespace Testbed.Runner.Sim.Workers;

/// <summary>Ids of the promises (checked guarantees) that only the parent of a worker can check.</summary>
internal static class ProcessPromises
{
    /// <summary>A run neither crashes its process nor hangs.</summary>
    public const string Ends = "run-ends";

    /// <summary>A plan produces the same run in every process.</summary>
    public const string Same = "same-everywhere";
}
