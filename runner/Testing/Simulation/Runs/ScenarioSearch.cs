using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Plans;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Runs the seeds of a test. Shrinks the first failure, saves its plan and throws the report.
/// </summary>
internal sealed class ScenarioSearch(ClusterScenario scenario)
{
    private readonly ScenarioSettings _settings = scenario.Settings;
    private int _shrinkRuns;

    public string Run()
    {
        if (_settings.Replay is { } text)
        {
            var replayed = Try(ScenarioCase.Parse(text));
            return replayed.Key is null
                ? $"The replayed run passed. Remove Replay to run all {_settings.MaxTest} seeds."
                : throw Failure(replayed, "The replayed run failed.");
        }
        if (_settings.MaxTest < 1 || _settings.Brokers is < 0 or > Plan.NodesMax)
        {
            throw new PlanException($"MaxTest must be at least 1, and Brokers at most {Plan.NodesMax}.");
        }
        var (first, machines, ticks, faults) = (FirstSeed(), 0, 0L, 0);
        for (var number = 0; number < _settings.MaxTest; number++)
        {
            var growth = (long)(_settings.EndSize - _settings.StartSize) * number / _settings.MaxTest;
            var next = new ScenarioCase(first + (ulong)number, machines, $"{_settings.StartSize + growth}");

            // The first run shows how many services the test has.
            var tried = Try(number == 0 ? next with { Faults = [], MayReorder = false } : next);
            if (tried.Key is not null)
            {
                var smallest = Shrink(tried);
                throw Failure(smallest, $"Run {number + 1} failed, and was shrunk in {_shrinkRuns} runs.");
            }
            machines = Math.Max(machines, tried.Run.Services.Count);
            (ticks, faults) = (ticks + tried.Run.World.Now.Ticks, faults + tried.Plan.Faults.Count);
        }
        return $"Ok, passed {_settings.MaxTest} runs from seed {first}, with {faults} faults in "
            + $"{ticks / TimeSpan.TicksPerSecond} s of virtual time.";
    }

    private ulong FirstSeed() => Environment.GetEnvironmentVariable("TESTBED_SEED") switch
    {
        null or "" => _settings.FirstSeed,
        "random" => (ulong)Random.Shared.Next(),
        var text => uint.TryParse(text, CultureInfo.InvariantCulture, out var seed)
            ? seed
            : throw new InvalidOperationException($"TESTBED_SEED is '{text}'; give a number or 'random'."),
    };

    private Trial Try(ScenarioCase one)
    {
        var plan = one.ToPlan(scenario.Name, _settings);
        var run = scenario.NewRun(plan, null);
        run.RunUntil(Instant.Never);
        return new Trial(one, plan, run);
    }

    /// <summary>
    /// Removes the event order, then faults, and then inputs, as long as the failure stays.
    /// </summary>
    private Trial Shrink(Trial failed)
    {
        if (failed.Run.World.Violation!.Promise.Id == ScenarioPromises.Controlled)
        {
            return failed;
        }
        var smallest = failed with { Case = failed.Case with { Faults = IdsOf(failed.Plan) } };
        for (Trial? before = null; before != smallest;)
        {
            before = smallest;
            smallest = Simplify(Simplify(smallest, FewerFaults), SimplerInputs);
        }
        return smallest;
    }

    private Trial Simplify(Trial failed, Func<Trial, IEnumerable<ScenarioCase>> simpler)
    {
        var key = failed.Key;
        while (simpler(failed).TakeWhile(_ => _shrinkRuns < _settings.ShrinkRunsMax)
            .Select(TryShrunk)
            .FirstOrDefault(tried => tried.Key == key) is { } smaller)
        {
            failed = smaller;
        }
        return failed;
    }

    private Trial TryShrunk(ScenarioCase one)
    {
        _shrinkRuns++;
        return Try(one);
    }

    private static List<int> IdsOf(Plan plan) => [.. plan.Faults.Select(static fault => fault.Id)];

    private static IEnumerable<ScenarioCase> FewerFaults(Trial failed)
    {
        var ids = IdsOf(failed.Plan);
        if (failed.Plan.Order is not null)
        {
            yield return failed.Case with { MayReorder = false };
        }
        if (ids.Count > 1)
        {
            yield return failed.Case with { Faults = [] };
        }
        foreach (var id in ids)
        {
            yield return failed.Case with { Faults = ids.FindAll(other => other != id) };
        }
    }

    private IEnumerable<ScenarioCase> SimplerInputs(Trial failed) => scenario.Inputs
        .Simpler(failed.Case.Seed, failed.Case.Inputs)
        .Select(recipe => failed.Case with { Inputs = recipe });

    private ClusterPropertyException Failure(Trial failed, string headline)
    {
        var (world, one) = (failed.Run.World, failed.Case);
        var path = Path.GetFullPath(Path.Combine("failures", $"{scenario.Name}-{one.Seed}.json"));
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(
            path, PlanText.Write(failed.Plan with { Outcome = PlanOutcome.Of(world, "the test") }));
        var report = new FailureReport(failed.Plan, failed.Run)
        {
            Headline = headline,
            Inputs = scenario.Inputs.Describe(one.Seed, one.Inputs),
            Replay = $"[ClusterProperty({KeptSettings()}Replay = \"{one}\")]",
            Show = $"testbed sim show \"{path}\" --assembly \"{scenario.AssemblyPath}\"",
            IsRepeatable = world.Violation!.Promise.Id == ScenarioPromises.Controlled
                || Try(one).Run.World.Trace.Hash.Value == world.Trace.Hash.Value,
        };
        return new ClusterPropertyException(report.ToString(), failed.Run.Error);
    }

    /// <summary>
    /// The settings on which a seed's plan and inputs depend, as arguments of the attribute.
    /// </summary>
    private string KeptSettings()
    {
        var faults =
            $"{_settings.Faults}".Split(", ").Select(static name => $"{nameof(ClusterFaults)}.{name}");
        var types = _settings.Arbitrary.Select(static type => $"typeof({type.Name})");
        var entries = _settings.BrokerSettings.Select(static one => $"\"{one.Key}={one.Value}\"").ToList();
        return (_settings.Brokers > 0 ? $"Brokers = {_settings.Brokers}, " : "")
            + (_settings.Faults != ClusterFaults.All ? $"Faults = {string.Join(" | ", faults)}, " : "")
            + (entries.Count > 0 ? $"BrokerSettings = [{string.Join(", ", entries)}], " : "")
            + (_settings.Arbitrary.Count > 0 ? $"Arbitrary = [{string.Join(", ", types)}], " : "");
    }

    private sealed record Trial(ScenarioCase Case, Plan Plan, ScenarioRun Run)
    {
        /// <summary>Tells kinds of failures apart; null if the run has passed.</summary>
        public string? Key =>
            Run.World.Violation is { } found ? $"{found.Promise.Id} {Run.Error?.GetType()}" : null;
    }
}
