using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The result of a search by timestamp.</summary>
/// <param name="Status">Ok, or the read error that ended the search.</param>
/// <param name="Record">The matching record, or null if none was found.</param>
public readonly record struct TimeSearchResult(IoStatus Status, TimestampedOffset? Record)
{
    public static TimeSearchResult Nothing => default;
}
