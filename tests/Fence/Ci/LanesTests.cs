using System;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Fence;

/// <summary>The order and the verdict of the steps of .ci/run, with a stand-in for dotnet.</summary>
[Trait("Set", "Slow")]
public sealed class LanesTests : IDisposable
{
    /// <summary>The stand-in passes one test of a project. Each quick project runs twice.</summary>
    private static readonly int TestCount = CountProjects("Slow") + (2 * CountProjects("Quick"));

    private readonly TemporaryFolder _folder = new();

    private string[] Calls => File.ReadAllLines(_folder.PathOf("calls"));

    [Fact]
    public async Task Each_project_runs_once_and_the_quick_tests_run_beside_Interop_and_Runner()
    {
        var output = (await Run()).Succeeded();

        Assert.EndsWith($"\n{TestCount} passed, 0 failed\n", output);
        Assert.Matches(@"\nInterop +\d+ s +\d+ s +\d+ s +\d+%\n", output);
        Assert.Contains(" nice=0 ignoresInterrupt=0 program=testbed ", CallOf("Interop"));
        Assert.Contains(" nice=0 ignoresInterrupt=0 ", CallOf("Runner"));
        Assert.DoesNotContain(" nice=0 ", CallOf("Planted"));
        Assert.DoesNotContain(" nice=0 ", CallOf("Set!=Slow"));
        var afterInstall = Calls.SkipWhile(static call => call != "install");
        Assert.Contains(CallOf("Set!=Slow"), afterInstall);
        Assert.Contains("--no-build", CallOf("pack"));
        Assert.Matches(@"\nInterop +\d+ s +\d+ s +\d+%\n", output);
    }

    [Theory]
    [InlineData("Runner", 1)]
    [InlineData("Interop", 1)]
    [InlineData("Set!=Slow", 2)]
    public async Task A_step_that_fails_in_a_lane_fails_the_run_and_stops_no_other(string step, int lostCount)
    {
        var run = await Run(failing: step);

        Assert.Equal(1, run.ExitCode);
        Assert.EndsWith($"\n{TestCount - lostCount} passed, 1 failed\n", run.Output);
        Assert.Matches($"(?m)^  Failed dotnet test .*{step}.*: exit code 1$", run.Errors);
    }

    [Fact]
    public async Task No_test_runs_after_a_failed_build()
    {
        var run = await Run(failing: "build");

        Assert.Equal(1, run.ExitCode);
        Assert.Matches(@"\n0 passed, [1-9]\d* failed\n$", run.Output);
        Assert.Equal(["restore", "build"], Calls.Select(static call => call.Split(' ')[0]));
    }

    [Fact]
    public async Task A_changed_page_runs_only_its_tests()
    {
        var output = (await Run(changed: "docs/operating/kubernetes.md")).Succeeded();

        Assert.EndsWith("\n2 passed, 0 failed\n", output);
        Assert.Contains("--filter FullyQualifiedName~.CodeExampleTests.|", CallOf("Testing"));
        Assert.DoesNotContain("--filter", CallOf("Fence"));
        Assert.DoesNotContain("install", Calls);
    }

    public void Dispose() => _folder.Dispose();

    private static int CountProjects(string filter) =>
        File.ReadLines(Repository.Path($"tests/{filter}.slnf")).Count(static it => it.Contains(".csproj"));

    private string CallOf(string name) => Assert.Single(Calls, call => call.StartsWith($"{name} "));

    private Task<ProcessRun> Run(string failing = "", string changed = "")
    {
        string[] arguments = changed == "" ? [_folder.Path] : [_folder.Path, "--since", "main"];
        return ProcessRun.Of(new ProcessStartInfo(Repository.Path("tests/Fence/Ci/stand-in.sh"), arguments)
        {
            Environment = { ["FAILING"] = failing, ["CHANGED"] = changed },
        });
    }
}
