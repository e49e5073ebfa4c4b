using System.Globalization;

namespace Testbed.Maintenance.Moves;

/// <summary>
/// A note of the rates that a broker had before a procedure gave it its own. It applies to a setting only
/// while that still has the procedure's rate.
/// </summary>
/// <param name="Broker">The broker's id.</param>
/// <param name="Own">The procedure's rate.</param>
/// <param name="Leader">The operator's rate for sending; null if there was none.</param>
/// <param name="Follower">The operator's rate for receiving; null if there was none.</param>
internal sealed record ReplacedRates(int Broker, string Own, string? Leader, string? Follower)
{
    private const string Prefix = "testbed-throttle";
    private const string None = "none";

    public string Text => $"{Prefix} {Broker} {Own} {Leader ?? None} {Follower ?? None}";

    /// <summary>Returns null for any other note.</summary>
    public static ReplacedRates? Of(string text) =>
        text.Split(' ') is [Prefix, var broker, var own, var leader, var follower]
        && int.TryParse(broker, CultureInfo.InvariantCulture, out var id)
            ? new(id, own, leader == None ? null : leader, follower == None ? null : follower)
            : null;
}
