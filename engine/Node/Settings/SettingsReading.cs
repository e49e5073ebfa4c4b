using System.Collections.Generic;

namespace Testbed.Node.Settings;

/// <summary>
/// The result of reading a node's settings, with messages for the operator. <paramref name="Settings"/> is
/// null if there is an error.
/// </summary>
public sealed record SettingsReading(
    NodeSettings? Settings, IReadOnlyList<string> Warnings, IReadOnlyList<string> Errors);
