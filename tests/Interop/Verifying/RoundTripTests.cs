using System;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>After a clean stop, the last release can read all that an upgraded cluster has written.</summary>
public sealed class RoundTripTests
{
    /// <summary>The variable that names the program of the last release.</summary>
    public const string ReleasedProgram = "RELEASED_PROGRAM";

    [FactWith(Need.Long | Need.LastRelease)]
    public async Task A_cluster_of_the_last_release_is_upgraded_and_goes_back()
    {
        using var folder = new TemporaryFolder();
        TestbedProgram.WriteLauncher(folder.Path);
        await using var script = ChildProcess.Start(CommandLine.Of(
            "bash",
            Path.Combine(Clients.TestFolder, "Verifying", "round-trip.sh"),
            folder.Path,
            new LoopbackNetwork().AddressOf(1),
            Environment.GetEnvironmentVariable(ReleasedProgram)!));

        Assert.True(await script.Ends(TimeSpan.FromMinutes(20)), script.ErrorText);
        Assert.Equal(
            ["ok upgrade", "ok back", "ok upgrade again", "ok verify"],
            script.Result().Succeeded().Lines.Where(static it => it.StartsWith("ok ")));
    }
}
