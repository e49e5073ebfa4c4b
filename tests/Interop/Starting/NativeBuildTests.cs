using System;
using System.IO;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>Publishes the native simulator and compares it with the ordinary build.</summary>
public sealed partial class NativeBuildTests
{
    [GeneratedRegex("""wall\w*(=|":)[0-9.]+""", RegexOptions.ExplicitCapture, 1_000)]
    private static partial Regex WallTime { get; }

    [LongClientFact]
    public async Task Both_builds_print_the_same()
    {
        using var folder = new TemporaryFolder();
        var runner = Path.Combine(RepositoryFolder.Root, "runner");
        await using var publish = ChildProcess.Start(
            CommandLine.Of("dotnet", "publish", runner, "--ucr", "-p:SimulatorOnly=true", "-o", folder.Path));
        Assert.True(await publish.Ends(TimeSpan.FromMinutes(20)));
        publish.Result().Succeeded();

        await Compare(0, "sim", "faults");
        await Compare(0, "sim", "run", "--seed", "1..8", "--security", "all", "--shards", "2");
        await Compare(0, "sim", "sweep", "--seeds", "1..40", "--json", "--failures", folder.Path);
        await Compare(1, "sim", "replay", Path.Combine(runner, "Sim", "rotten-disk.json"), "--trace");

        async Task Compare(int exitCode, params string[] arguments)
        {
            var ordinary = await ClientProgram.Run(TestbedProgram.Run(arguments));
            var native = await ClientProgram.Run(CommandLine.Of(folder.Inside("testbed"), arguments));
            Assert.True(native.ExitCode == exitCode, $"{native.Command}: {native.Errors}");
            Assert.Equal(WallTime.Replace(ordinary.Text, ""), WallTime.Replace(native.Text, ""));
        }
    }
}
