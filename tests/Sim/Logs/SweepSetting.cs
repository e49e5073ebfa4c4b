using System;
using System.Globalization;

namespace Testbed.Tests.Sim.Logs;

/// <summary>
/// Reads a sweep's length from the environment, with a default that is short enough for CI.
/// </summary>
internal static class SweepSetting
{
    public static ulong Of(string name, ulong usual) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text
            ? ulong.Parse(text, CultureInfo.InvariantCulture)
            : usual;
}
