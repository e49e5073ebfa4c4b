using System;
using System.Globalization;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// Gives the thread, and all that it starts, the invariant culture. A seed then gives the same run in each
/// language.
/// </summary>
internal sealed class CultureScope : IDisposable
{
    private readonly (CultureInfo, CultureInfo) _before =
        (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture);

    public CultureScope() => SetInvariant();

    public static void SetInvariant() =>
        CultureInfo.CurrentCulture = CultureInfo.CurrentUICulture = CultureInfo.InvariantCulture;

    public void Dispose() => (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = _before;
}
