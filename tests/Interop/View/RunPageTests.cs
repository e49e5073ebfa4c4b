using System.IO;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Sim.Plans;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Interop;

/// <summary>
/// The page of a simulated run in a browser. The script prints a line for every step that held; the steps are
/// named here so that it cannot quietly do less.
/// </summary>
public sealed class RunPageTests(ITestOutputHelper output)
{
    private static readonly string[] Steps =
    [
        "opens", "is at the violation", "steps back and forth", "jumps and zooms",
        "tells of an event that is clicked", "filters", "is smooth", "asks for nothing and breaks nowhere",
    ];

    [FactWith(Need.Long | Need.Chromium)]
    public async Task A_run_of_many_events_is_shown_and_can_be_searched()
    {
        using var folder = new TemporaryFolder();
        var plan = folder.PathOf("plan.json");
        var page = folder.PathOf("run.html");
        await File.WriteAllTextAsync(plan, PlanText.Write(BrokenPlans.LyingSync(brokenAtMs: 45_000)));
        (await ClientProgram.Run(TestbedProgram.Run("sim", "show", plan, "-o", page))).Succeeded();

        var shown = (await ClientProgram.Run(Clients.BrowserCommand("view.mjs", page))).Succeeded();
        output.WriteLine(shown.Text);
        Assert.Equal(
            Steps, shown.Lines.Where(line => line.StartsWith("ok ")).Select(line => line["ok ".Length..]));
    }
}
