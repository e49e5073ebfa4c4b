using System.Globalization;
using System.Linq;
using Testbed.Wire;

namespace Testbed.Node.Controller;

/// <summary>
/// Validates the config values of a client metrics subscription (KIP-714) beyond their types.
/// </summary>
internal static class SubscriptionRules
{
    private const int IntervalMinMs = 100;
    private const int IntervalMaxMs = 3_600_000;

    /// <summary>Returns null if the value is valid. The value must already be trimmed.</summary>
    public static AdminError? Problem(string name, string value)
    {
        if (name == "interval.ms")
        {
            // Kafka returns INVALID_REQUEST for a number out of range, but INVALID_CONFIG for a non-number.
            return int.Parse(value, CultureInfo.InvariantCulture) is >= IntervalMinMs and <= IntervalMaxMs
                ? null
                : new AdminError(
                    ErrorCode.InvalidRequest,
                    $"Invalid value {value} for {name}, allowed is {IntervalMinMs} to {IntervalMaxMs}");
        }
        if (value.Length == 0)
        {
            return null;
        }
        var elements = value.Split(',').Select(static element => element.Trim()).ToList();
        if (elements.Contains(""))
        {
            return new AdminError(ErrorCode.InvalidConfig, $"{name}={value}: an element is empty");
        }
        return name == "match" && elements.Find(static element => !IsMatch(element)) is { } wrong
            ? new AdminError(
                ErrorCode.InvalidConfig,
                $"Illegal client matching pattern: {wrong}. Write client_id=REGEX; other valid keys are "
                    + "client_instance_id, client_software_name, client_software_version, "
                    + "client_source_address and client_source_port")
            : null;
    }

    /// <summary>Whether the element has the form CLIENT_ATTRIBUTE=REGEX.</summary>
    private static bool IsMatch(string element) =>
        element.TrimEnd('=').Split('=') is [var label, var pattern]
        && label.Trim() is "client_instance_id" or "client_id" or "client_software_name"
            or "client_software_version" or "client_source_address" or "client_source_port"
        && PatternSyntax.IsValid(pattern.Trim());
}
