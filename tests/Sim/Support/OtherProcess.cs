using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Threading.Tasks;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Sim;

/// <summary>This assembly as a program in a process of its own.</summary>
internal static class OtherProcess
{
    /// <summary>
    /// The lines it prints under these environment variables (NAME=VALUE); it must end well, and in time.
    /// </summary>
    public static async Task<IReadOnlyList<string>> Run(string[] arguments, params string[] settings)
    {
        var host = Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet";
        string[] words = [typeof(Program).Assembly.Location, .. arguments];
        var start = new ProcessStartInfo(host, words);
        foreach (var setting in settings)
        {
            start.Environment[setting[..setting.IndexOf('=')]] = setting[(setting.IndexOf('=') + 1)..];
        }
        var output = (await ProcessRun.Of(start)).Succeeded();
        return output.Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries);
    }
}
