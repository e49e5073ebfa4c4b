using System;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Sim;

/// <summary>`sim merge`: sweeps that machines have shared are judged as one.</summary>
public sealed class SweepMergeTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [LongFact]
    public async Task Sweeps_add_up()
    {
        const string Flags = "--seconds 1 --features none --jobs 1 --json";
        var one = await Sweep("one.json", $"--seeds 1..2 {Flags}");
        var other = await Sweep("other.json", $"--seeds 3..4 {Flags}");
        var run = await Invocation.Run("sim", "merge", other, one);
        Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
        Assert.Equal("seeds 1..4", run.Lines[0]);
        Assert.StartsWith("sweep ok seeds=4 failed=0 ", run.Lines[^1]);

        var whole = await Invocation.Run($"sim sweep --seeds 1..4 {Flags}".Split(' '));
        var merged = await Invocation.Run("sim", "merge", one, other, "--json");
        var (expected, told) = (Json(whole.Text), Json(merged.Text));
        string[] same = ["ok", "ranges", "flags", "seeds", "simulatedSeconds", "events", "marks", "promises"];
        foreach (var name in same)
        {
            Assert.Equal($"{expected.GetProperty(name)}", $"{told.GetProperty(name)}");
        }
    }

    [Fact]
    public async Task A_mark_that_was_due_for_no_part_may_be_due_for_all()
    {
        var log = await Write("log", Report("0..399", 400), "7 seeds, 1.0/s", Report("400..799", 400));
        var run = await Invocation.Run("sim", "merge", log);
        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.Contains("  rare (500)", run.Lines);
        Assert.StartsWith("sweep FAILED seeds=800 failed=0 missed=1 ", run.Lines[^1]);

        var alone = await Invocation.Run("sim", "merge", await Write("part", Report("0..399", 400)));
        Assert.Equal(ExitCode.Ok, alone.ExitCode);
        Assert.Contains("  rare (500)", alone.Lines);
    }

    [Theory]
    [InlineData(600, 90, 10, null)]
    [InlineData(1, 90, 10, null)]
    [InlineData(0, 0, 0, "  E3: 0 seeds, 0 % of its occasions")]
    [InlineData(600, 3, 97, "  E3: 1200 seeds, 3 % of its occasions")]
    public async Task A_long_sweep_fails_if_it_hardly_judges_a_promise(
        int seeds, int judged, int excused, string? line)
    {
        var counts = $$$"""
            "requiredMarks":[],"requiredPromises":["E3"],"promises":[{"promise":"E3","seeds":{{{seeds}}},
            "judged":{{{judged}}},"excused":{"backlog":{{{excused}}}}}]}
            """.ReplaceLineEndings("");
        var first = Report("0..599", 600, end: counts);
        var part = await Invocation.Run("sim", "merge", await Write("part", first));
        Assert.Equal(ExitCode.Ok, part.ExitCode);

        var log = await Write("log", first, Report("600..1199", 600, end: counts));
        var run = await Invocation.Run("sim", "merge", log);
        Assert.Equal(line is null ? ExitCode.Ok : ExitCode.Failed, run.ExitCode);
        Assert.Equal(line, run.Lines.SingleOrDefault(static it => it.StartsWith("  E3: ")));
        Assert.Equal(line is not null, run.Lines[^1].Contains(" neglected=1 "));
    }

    [LongFact]
    public async Task The_summary_tells_what_was_judged_and_what_was_excused()
    {
        var run = await Invocation.Run(
            "sim sweep --seeds 1..2 --seconds 2 --jobs 1 --features paced".Split(' '));
        Assert.Matches(@"(?m)^S1 +2 +[1-9]\d+ +0 *$", run.Text);
        Assert.Matches(@"(?m)^E3 +\d +\d+ +[1-9]\d* .*fault \d+ %", run.Text);
        Assert.Matches(@"(?m)^timing was checked for \d+ % of the workload's time", run.Text);
    }

    [Fact]
    public async Task Sweeps_that_do_not_belong_together_are_refused()
    {
        var one = await Write("one", Report("0..399", 400));
        await Refuses("seed 300 is in two of these sweeps", one, await Write("same", Report("300..500", 9)));
        await Refuses(
            "these sweeps ran different plans, with '' and with '--mode edge'",
            one,
            await Write("edge", Report("400..500", 9, "--mode edge")));
        await Refuses("has no summary: write it with `testbed sim sweep --json`", await Write("none", "{}"));
        await Refuses("cannot be read: ", await Write("cut", """{"ok":true,"seeds":"""));
    }

    public void Dispose() => _folder.Dispose();

    private static JsonElement Json(string text) => JsonElement.Parse(text);

    private static async Task Refuses(string words, params string[] files)
    {
        var run = await Invocation.Run(["sim", "merge", .. files]);
        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.Contains(words, run.Error);
    }

    private static string Report(string range, int seeds, string flags = "", string? end = null) =>
        $$"""
        {"ok":true,"interrupted":false,"ranges":["{{range}}"],"flags":"{{flags}}","seeds":{{seeds}},
        """
        + """
        "wallSeconds":1,"simulatedSeconds":1,"events":1,"failures":[],"marks":[],
        """
        + (end ?? """
        "requiredMarks":[{"name":"rare","seedsMax":500}]}
        """);

    private async Task<string> Sweep(string name, string flags) =>
        await Write(name, (await Invocation.Run($"sim sweep {flags}".Split(' '))).Text);

    private async Task<string> Write(string name, params string[] lines)
    {
        var path = _folder.PathOf(name);
        await File.WriteAllLinesAsync(path, lines);
        return path;
    }
}
