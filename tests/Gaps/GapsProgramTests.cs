using System.IO;
using System.Text;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Runner.Commands.Terminal;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Gaps;

public sealed class GapsProgramTests
{
    private const string OneRun = "--seed 1 --seconds 1 --features none --transactions none --security none";

    [LongFact]
    public async Task One_run_kills_some_mutants_and_misses_others() => Assert.Matches(
        @"mutants=20 killed=[1-9].* unreached=[1-9]",
        await Run($"mutants {OneRun} --jobs 1 --count 20 --in engine/Log/Writing"));

    [LongFact]
    public async Task One_run_takes_some_branches_and_lists_the_others()
    {
        var text = await Run($"coverage {OneRun}");
        Assert.Matches(@"engine/Node/Transactions/TransactionRules.cs:\d+: 2 of 2 untaken", text);
        Assert.Matches(@"\nall +\d+ +\d+ +[1-6]\d\.\d %", text);
    }

    [Fact]
    public void Each_project_that_gets_mutants_has_an_area() => Assert.All(
        MutantSample.Rooms, static room => Assert.Contains(EngineAreas.Of($"{room}Any.cs"), EngineAreas.All));

    [Fact]
    public async Task A_path_outside_the_engine_is_refused() =>
        Assert.Contains("--in 'sim' is no file", await Run($"mutants {OneRun} --in sim", ExitCode.Failed));

    [Fact]
    public async Task An_unknown_flag_is_a_usage_error() =>
        Assert.Contains("--seed-range", await Run("coverage --seed-range 1..2", ExitCode.Usage));

    private static async Task<string> Run(string arguments, int exitCode = ExitCode.Ok)
    {
        using var printed = new MemoryStream();
        await using var errors = new StringWriter();
        using var output = new Output(Stream.Null, printed, errors);
        var code = await GapsProgram.Run(arguments.Split(' '), output);
        output.Flush();
        var text = Encoding.UTF8.GetString(printed.ToArray()) + errors;
        Assert.True(code == exitCode, text);
        return text;
    }
}
