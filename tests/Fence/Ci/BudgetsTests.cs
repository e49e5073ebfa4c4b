using System.Diagnostics;
using System.IO;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Fence;

/// <summary>The budgets of processor time in .ci/run. The step installed-program has ten seconds.</summary>
public sealed class BudgetsTests
{
    private const string ReferenceMachine = "0.3";
    private const string HalfAsFastMachine = "0.6";

    [Theory]
    [InlineData("installed-program", 29, ReferenceMachine, 0, "290%")]
    [InlineData("installed-program", 31, ReferenceMachine, 1, "over three times its budget of 10 s")]
    [InlineData("installed-program", 31, HalfAsFastMachine, 0, "155%")]
    [InlineData("new-step", 1, ReferenceMachine, 1, "the step new-step has no budget")]
    public async Task A_step_fails_at_three_times_its_scaled_budget(
        string step, int seconds, string machine, int exitCode, string words)
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder.PathOf("machine"), machine);
        await File.WriteAllTextAsync(
            folder.PathOf("one.time"), $$"""{"name": "{{step}}", "start": 0, "processor": {{seconds}}}""");

        var run = await ProcessRun.Of(new ProcessStartInfo(Repository.Path(".ci/budgets.py"), [folder.Path]));

        Assert.Equal(exitCode, run.ExitCode);
        Assert.Contains(words, run.Output);
    }
}
