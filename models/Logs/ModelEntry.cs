using Testbed.Foundation;

namespace Testbed.Models.Logs;

/// <summary>
/// A record in a model batch. Key and value are strings that are equal when the real bytes are equal, or null
/// when absent. The key and value of a transaction marker are not modelled.
/// </summary>
public sealed record ModelEntry(Offset Offset, long TimestampMs, string? Key = null, string? Value = null)
{
    public bool IsTombstone => Key is not null && Value is null;
}
