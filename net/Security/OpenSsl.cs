using System;
using System.Linq;
using System.Runtime.InteropServices;

namespace Testbed.Net;

/// <summary>On Linux, TLS needs the system's OpenSSL. Without it .NET would abort the process.</summary>
internal static class OpenSsl
{
    /// <summary>The names that .NET looks for.</summary>
    private static readonly string[] Libraries =
        ["libssl.so.3", "libssl.so.1.1", "libssl.so.1.0.2", "libssl.so.1.0.0", "libssl.so.10"];

    private static readonly Lazy<bool> IsPresent = new(static () =>
        !OperatingSystem.IsLinux()
        || Environment.GetEnvironmentVariable("DOTNET_OPENSSL_VERSION_OVERRIDE") is not null
        || Libraries.Any(static name => NativeLibrary.TryLoad(name, out _)));

    /// <summary>The reason why TLS cannot work on this system; null if it can.</summary>
    public static string? Problem => IsPresent.Value
        ? null
        : "TLS needs OpenSSL, which this system lacks; on Debian, install the package libssl3";
}
