using System;
using System.Diagnostics;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>A test of a machine with another name: skipped, visibly, where this user can make none.</summary>
internal sealed class OwnHostNameFactAttribute : FactAttribute
{
    public OwnHostNameFactAttribute()
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess || !CanBeNamed())
        {
            Skip = "needs root on Linux and the right to make UTS namespaces";
        }
    }

    private static bool CanBeNamed()
    {
        var start = new ProcessStartInfo("unshare", ["--uts", "hostname", "trial"]);
        return ProcessRun.WaitFor(start).ExitCode == 0;
    }
}
