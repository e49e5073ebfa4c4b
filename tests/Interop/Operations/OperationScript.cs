using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Runs a script of this folder, which gets a folder and a loopback address of its own.</summary>
internal static class OperationScript
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(25);    // only ends a hang

    /// <summary>Returns the steps that the script has reported with "ok".</summary>
    public static async Task<IEnumerable<string>> Run(string name, params string[] arguments)
    {
        using var folder = new TemporaryFolder();
        TestbedProgram.WriteLauncher(folder.Path);
        var command = CommandLine.Of(
            "bash",
            [
                Path.Combine(Clients.TestFolder, "Operations", name), folder.Path,
                new LoopbackNetwork().AddressOf(1), .. arguments,
            ]);
        await using var script = ChildProcess.Start(command with { Environment = S3Server.Variables });
        Assert.True(await script.Ends(Limit), script.ErrorText);
        return script.Result().Succeeded().Lines.Where(static it => it.StartsWith("ok "))
            .Select(static it => it["ok ".Length..]);
    }
}
