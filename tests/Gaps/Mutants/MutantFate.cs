namespace Testbed.Tests.Gaps;

/// <summary>The results of one mutant on the seeds so far.</summary>
internal sealed class MutantFate
{
    public const string Killed = "killed";
    public const string Survived = "survived";
    public const string Silent = "silent";
    public const string Unreached = "unreached";

    /// <summary>The number of seeds that reached the mutant while it was alive.</summary>
    public int Seeds { get; set; }

    /// <summary>Whether the mutant, when on alone, changed the hash of a run.</summary>
    public bool HasChangedRun { get; set; }

    /// <summary>The seed that failed only with this mutant, and the broken promise.</summary>
    public (ulong Seed, string Promise)? Killer { get; set; }

    public string Verdict =>
        Killer is not null ? Killed : HasChangedRun ? Survived : Seeds > 0 ? Silent : Unreached;

    public override string ToString() => Killer is var (seed, promise)
        ? $"{Killed} by seed {seed} ({promise})"
        : Seeds > 0 ? $"{Verdict} in {Seeds} seeds" : Verdict;
}
