using System;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Testbed.Net;

/// <summary>Finds and configures the Kerberos library, which only Linux has.</summary>
internal static class KerberosSupport
{
    [SupportedOSPlatformGuard("linux")]
    public static bool IsPresent =>
        OperatingSystem.IsLinux() && NativeLibrary.TryLoad(KerberosCalls.Gss, out _);

    public static SecuritySettingException Missing() =>
        new("GSSAPI needs Linux with MIT's library; install the package libgssapi-krb5-2 or krb5-libs");

    /// <summary>Makes this process and its children read another krb5.conf.</summary>
    public static void UseConfig(string path)
    {
        const string Variable = "KRB5_CONFIG";
        if (OperatingSystem.IsLinux() && Environment.GetEnvironmentVariable(Variable) != path)
        {
            Environment.SetEnvironmentVariable(Variable, path);
            _ = KerberosCalls.SetVariable(Variable, path, overwrites: 1);    // .NET changes only its own copy
        }
    }
}
