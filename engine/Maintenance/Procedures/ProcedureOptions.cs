using System.Collections.Generic;

namespace Testbed.Maintenance.Procedures;

/// <summary>The operator's choices for one run of a procedure.</summary>
internal sealed record ProcedureOptions
{
    /// <summary>The limit of each wait for a healthy cluster, or for another procedure.</summary>
    public long WaitMs { get; init; } = 3_600_000;

    /// <summary>The limit of a command that stops or starts a node.</summary>
    public long CommandMs { get; init; } = 3_600_000;

    public bool IgnoresRacks { get; init; }

    public long ThrottleBytesPerSecond { get; init; } = 50_000_000;

    /// <summary>Further kinds of problems for which the procedure does not wait.</summary>
    public IReadOnlyList<string> IgnoredKinds { get; init; } = [];

    /// <summary>If true, the procedure checks what it can, and only names its actions.</summary>
    public bool IsDryRun { get; init; }
}
