using System.IO;
using System.Text;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Log;
using Testbed.Operations;
using Testbed.Runner.Commands;
using Testbed.Runner.Commands.Sim;
using Testbed.Runner.Commands.Terminal;
using Testbed.Sim;
using Testbed.Sim.Oracles;
using Xunit;

namespace Testbed.Tests.Runner.Sim;

/// <summary>What `sim run` prints.</summary>
public sealed class SimRunTests
{
    private const string Short = "--seconds 5";

    [Fact]
    public async Task A_run_that_keeps_its_promises_is_one_line()
    {
        var run = await Run($"--seed 1 {Short}");
        Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
        Assert.Matches(
            @"^seed 1 ok events=\d+ hash=[0-9a-f]{16} acknowledged=\d+ simulated=\d+\.\ds wall=\d+\.\d\ds\n$",
            run.Text);
    }

    [Fact]
    public async Task JSON_has_an_object_per_seed()
    {
        var run = await Run($"--seeds 1..2 {Short} --json");
        Assert.Equal((ExitCode.Ok, 2), (run.ExitCode, run.Lines.Length));
        var second = JsonElement.Parse(run.Lines[1]);
        Assert.Equal(2, second.GetProperty("seed").GetInt32());
        Assert.True(second.GetProperty("ok").GetBoolean());
        Assert.True(second.GetProperty("simulatedSeconds").GetDouble() >= 5);
        Assert.False(second.TryGetProperty("violation", out _));
    }

    [Fact]
    public async Task A_trace_that_nobody_reads_to_the_end_is_no_failure()
    {
        using var error = new StringWriter();
        using var nobody = new OutputOfErrors(static () => new OutputClosedException());
        using var output = new Output(Stream.Null, nobody, error);
        var exitCode = await CommandLine.Run($"sim run --seed 1 {Short} --trace".Split(' '), output);
        Assert.Equal((ExitCode.Ok, ""), (exitCode, error.ToString()));
    }

    [Fact]
    public void The_exception_of_a_checker_is_printed_with_its_stack()
    {
        var world = new World(seed: 1);
        world.AddNode(new(1), static _ => new DeletedStaysDeleted().Judge(null!, default(LogOpened)));
        world.RunForMs(1);
        using var printed = new MemoryStream();
        using var output = new Output(Stream.Null, printed, TextWriter.Null);
        var result = new SimRunResult(world, "", 0, default) { Plan = FailingPlan.Of(seed: 1) };

        new SimRunPrinter(output, isJson: false).Print(result);

        var text = Encoding.UTF8.GetString(printed.ToArray());
        Assert.Contains("by a checker of the simulator", text);
        Assert.Contains("DeletedStaysDeleted.Judge", text);
    }

    private static Task<Invocation> Run(string flags) => Invocation.Run($"sim run {flags}".Split(' '));
}
