using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Runner.Commands.Sim;
using Testbed.Runner.Commands.Terminal;
using Testbed.Sim.Plans;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Sim;

/// <summary>Sweeps go on after failures, save them and sum up.</summary>
public sealed class SweepTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [Fact]
    public async Task Seeds_that_keep_their_promises_are_summed_up()
    {
        var run = await Invocation.Run(
            "sim sweep --seeds 1..4 --seconds 1 --jobs 2 --features none".Split(' '));
        Assert.Equal(ExitCode.Ok, run.ExitCode);
        Assert.StartsWith("promise ", run.Lines[0]);
        Assert.Contains(run.Lines, static line => line.StartsWith("mark "));
        Assert.Matches(@"^sweep ok seeds=4 failed=0 simulated=\d+\.\ds wall=\d+\.\d\ds$", run.Lines[^1]);
        Assert.False(Directory.Exists("failures"));
    }

    [LongTheory]
    [InlineData("sweep --seeds 1..2", "any of the first 2 plans")]
    [InlineData("plan --seed 1", "this plan")]
    public async Task A_feature_that_fits_no_plan_gets_a_warning(string command, string plans)
    {
        var run = await Invocation.Run($"sim {command} --seconds 1 --features spoiled-segments".Split(' '));
        Assert.Contains($"spoiled-segments does not fit {plans}; add the feature damage.", run.Error);
    }

    [Fact]
    public async Task A_failure_is_saved_and_told_with_the_command_that_shows_it_again()
    {
        var run = await Run(Settings() with
        {
            Draw = seed => seed == 2 ? FailingPlan.Of(2) : FailingPlan.Sound(seed),
            Required = [new("not-yet", 5)],
        });
        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.DoesNotContain("  not-yet (5)", run.Lines);    // no list of marks hides the failure
        Assert.Matches("^seed 2 broke .+: .{10,}", run.Lines[0]);
        Assert.StartsWith("  again: testbed sim replay ", run.Lines[1]);
        Assert.Equal("  kind: lost or wrong data", run.Lines[2]);
        Assert.Contains(" FAILED seeds=4 failed=1 ", run.Lines[^1]);
        Assert.DoesNotContain(run.Lines, static line => line.StartsWith("mark "));

        var saved = PlanText.Read(await File.ReadAllTextAsync(run.Lines[1].Split(' ')[^1]));
        Assert.StartsWith($"seed 2 broke {saved.Outcome!.Promise}: {saved.Outcome.Words}", run.Lines[0]);
        Assert.Equal(PlanText.Write(FailingPlan.Of(2)), PlanText.Write(saved with { Outcome = null }));
    }

    [LongFact]
    public async Task A_folder_of_plans_is_run_and_a_failure_names_its_file()
    {
        string[] sweep = ["sim", "sweep", "--plans", _folder.Path];
        Assert.Contains("has no *.json file", (await Invocation.Run(sweep)).Error);
        var failing = Path.Combine(_folder.Path, "b.json");
        await File.WriteAllTextAsync(failing, PlanText.Write(FailingPlan.Of(7)));
        await File.WriteAllTextAsync(
            Path.Combine(_folder.Path, "a.json"), PlanText.Write(FailingPlan.Sound(7)));

        var run = await Invocation.Run(sweep);

        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.StartsWith("plan 2 broke ", run.Lines[0]);
        Assert.Equal($"  again: testbed sim replay {failing}", run.Lines[1]);
        Assert.Contains(" FAILED seeds=2 failed=1 ", run.Lines[^1]);
        Assert.Equal(ExitCode.Usage, (await Invocation.Run([.. sweep, "--seeds", "1"])).ExitCode);
        Assert.Equal(ExitCode.Usage, (await Invocation.Run([.. sweep, "--seconds", "1"])).ExitCode);
    }

    [Fact]
    public async Task The_first_failure_ends_a_sweep_that_is_to_fail_fast()
    {
        var run = await Run(Settings() with
        {
            Seeds = new SeedRange(1, 100_000),
            Draw = seed => seed == 2 ? FailingPlan.Of(2) : FailingPlan.Sound(seed),
            IsFailFast = true,
        });
        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.StartsWith("seed 2 broke ", run.Lines[0]);
    }

    [LongFact]
    public async Task A_process_that_dies_is_a_failure_of_its_seed_alone()
    {
        var run = await Run(Settings() with { Programs = [StrangeWorker.With("death")] }, isJson: true);
        Assert.Equal((ExitCode.Failed, 2), (run.ExitCode, run.Lines.Length));
        var failure = JsonElement.Parse(run.Lines[0]);
        Assert.Equal(StrangeWorker.DeadlySeed, failure.GetProperty("seed").GetUInt64());
        Assert.Contains("its process ended with exit code", failure.GetProperty("violation").GetString());
        Assert.Equal(4, JsonElement.Parse(run.Lines[1]).GetProperty("seeds").GetInt32());
    }

    [LongTheory]
    [InlineData("waiting")]
    [InlineData("spinning")]
    public async Task A_process_that_hangs_is_given_up(string wrong)
    {
        var run = await Run(WithShortLimit(StrangeWorker.With(wrong)));
        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.Equal("seed 3 broke run-ends: the run did not finish within 3 s", run.Lines[0]);
    }

    [Fact]
    public async Task A_process_that_is_only_slow_is_not_given_up()
    {
        var passed = new WorkerResponse(new PlanOutcome(), 0, new Dictionary<string, long>());
        var run = await Run(WithShortLimit(StrangeWorker.Starving(passed)));
        Assert.Equal(ExitCode.Ok, run.ExitCode);
        Assert.Contains(run.Lines, line => line.StartsWith("sweep ok seeds=1 ", StringComparison.Ordinal));
    }

    [LongFact]
    public async Task Run_twice_a_plan_that_depends_on_its_process_is_found_and_located()
    {
        var program = StrangeWorker.With("hash-codes");
        var run = await Run(Settings() with { Seeds = new SeedRange(1, 1), Programs = [program, program] });
        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.Matches("^seed 1 broke same-everywhere: .*event that differs is number [0-9]+", run.Lines[0]);
    }

    [Fact]
    public async Task A_rare_branch_that_is_missed_fails_a_sweep_that_is_long_enough()
    {
        var run = await Run(Settings() with
        {
            Required = [new("never", 4), new("not-yet", 5), new("fault.power-cut", 1)],
        });
        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.Contains("  never (4)", run.Lines);
        var later = Array.IndexOf(run.Lines, "not reached yet, expected only within (n) seeds:");
        Assert.Equal("  not-yet (5)", run.Lines[later + 1]);
        var mark = run.Lines.First(static line => line.StartsWith("fault.power-cut "));
        Assert.Equal(["4", "4", "1"], mark.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..]);
        Assert.Contains(" FAILED seeds=4 failed=0 missed=1 ", run.Lines[^1]);
    }

    [LongFact]
    public async Task A_sweep_that_is_stopped_sums_up_what_was_done()
    {
        using var stop = new CancellationTokenSource();
        var seeds = 0;
        var run = await Run(
            Settings() with
            {
                Seeds = new SeedRange(1, ulong.MaxValue),
                Draw = seed =>
                {
                    if (++seeds == 3)
                    {
                        stop.Cancel();
                    }
                    return FailingPlan.Sound(seed);
                },
            },
            stop: stop.Token);
        Assert.Equal(ExitCode.Interrupted, run.ExitCode);
        Assert.StartsWith("sweep interrupted seeds=2 ", run.Lines.Last());
    }

    public void Dispose() => _folder.Dispose();

    private SweepSettings WithShortLimit(WorkerProgram program) => Settings() with
    {
        Seeds = new SeedRange(StrangeWorker.DeadlySeed, StrangeWorker.DeadlySeed),
        Programs = [program],
        HangTimeout = TimeSpan.FromSeconds(1),
    };

    private SweepSettings Settings() => new()
    {
        Seeds = new SeedRange(1, 4),
        Draw = FailingPlan.Sound,
        FailuresFolder = _folder.Path,
        Programs = [WorkerProgram.Own()],
    };

    private static async Task<Invocation> Run(
        SweepSettings settings, bool isJson = false, CancellationToken stop = default)
    {
        using var printed = new MemoryStream();
        using var error = new StringWriter();
        int exitCode;
        using (var output = new Output(Stream.Null, printed, error))
        {
            exitCode = await new Sweep(settings, output, isJson).Run(stop);
        }
        return new Invocation(exitCode, printed.ToArray(), error.ToString());
    }
}
