using System.Collections.Generic;
using System.IO;
using Microsoft.Win32.SafeHandles;
using Testbed.Foundation;

namespace Testbed.Tests.Net;

/// <summary>The descriptors of this process: one that no test but its own runs in.</summary>
internal static class Descriptors
{
    private const ulong HardLimit = 250;

    public static void Limit(int descriptorsMax)
    {
        var limit = new ResourceLimit { Soft = (ulong)descriptorsMax, Hard = HardLimit };
        Invariant.Assert(NativeCalls.SetLimit(NativeCalls.DescriptorsLimit, limit) == 0);
    }

    /// <summary>Opens files until all lower numbers are taken.</summary>
    public static List<SafeFileHandle> TakeBelow(int end)
    {
        var handles = new List<SafeFileHandle>();
        while (true)
        {
            var next = File.OpenHandle("/dev/null", FileMode.Open, FileAccess.Read);
            if (next.DangerousGetHandle() >= end)
            {
                next.Dispose();
                return handles;
            }
            handles.Add(next);
        }
    }

    /// <summary>Opens files until no descriptor is left, or so many.</summary>
    public static List<SafeFileHandle> TakeAll(int countMax)
    {
        var handles = new List<SafeFileHandle>();
        try
        {
            while (handles.Count < countMax)
            {
                handles.Add(File.OpenHandle("/dev/null", FileMode.Open, FileAccess.Read));
            }
        }
        catch (IOException)
        {
            // That was the last.
        }
        return handles;
    }
}
