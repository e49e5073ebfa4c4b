using System;
using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// The ids of clusters that begin with a backup. They begin with a word, so that a controller without that
/// backup knows that it must not found the cluster.
/// </summary>
internal static class RestoredIds
{
    private const string Start = "restored";

    /// <summary>Returns the id that follows from a description of the backup and the new brokers.</summary>
    public static string Of(string text) =>
        Start + $"{new Uuid(StableHash.Of(text), StableHash.Of($"{Start} {text}"))}"[Start.Length..];

    public static bool Has(string? id) => id?.StartsWith(Start, StringComparison.Ordinal) == true
        && Uuid.TryParse(id, out _);
}
