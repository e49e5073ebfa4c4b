using System;
using System.Linq;

namespace Testbed.Tests;

/// <summary>
/// Decides whether a test is skipped. Each project that compiles this file declares its own
/// <see cref="Need"/> and <see cref="Needs"/> in this namespace.
/// </summary>
internal static class Skipping
{
    /// <summary>Returns the reason of the lowest need that is not met, or null if the test runs.</summary>
    public static string? ReasonFor(Need needs) => Enum.GetValues<Need>()
        .Where(need => needs.HasFlag(need))
        .Select(Needs.Absence)
        .FirstOrDefault(static reason => reason is not null);
}
