using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.Json.Nodes;
using Confluent.Kafka;
using Testbed.Sim.Plans;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Programs;
using Testbed.Testing.Simulation.Races;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Search;

/// <summary>The message of a failed test.</summary>
internal sealed class FailureReport(ClusterScenario scenario, Trial failed)
{
    private readonly ScenarioSettings _settings = scenario.Settings;

    /// <summary>Saves the failure, and returns lines about it. The secrets are known by then.</summary>
    public Func<IEnumerable<string>> Save { get; init; } = static () => [];

    /// <summary>Sentences on the moments at which the faults do harm.</summary>
    public IReadOnlyList<string> Explanation { get; init; } = [];

    /// <summary>Saves the plan, and returns the message.</summary>
    public string Write(string headline, IEnumerable<string> warnings)
    {
        var (one, plan, run) = failed;
        var inputs = scenario.Inputs.Describe(one.Seed, one.Inputs).ToList();
        var secrets = run.Secrets;
        secrets.AddEnvironment();
        inputs.ForEach(secrets.AddText);
        _settings.BrokerSettings.ToList().ForEach(setting => secrets.AddValue(setting.Key, setting.Value));
        string[] facts =
        [
            run.Protocol is { } protocol
                ? CallWords.List(protocol.Machines.CountBy(static it => it.IsClient ? "client" : "node")
                    .Select(static it => CallWords.Count(it.Value, it.Key)))
                : CallWords.Count(plan.Nodes.Count, "broker"),
            CallWords.Count(run.Journal.Tally.Faults, "fault"),
            .. run.Holds.Begun is []
                ? []
                : new[] { $"{CallWords.Count(run.Holds.Begun.Count, "hold")} of a thread" },
            .. one.Hazard is { } hazard ? [$"the hazard {hazard.Entry.Name}"] : Enumerable.Empty<string>(),
            .. one.ShufflesTasks ? ["tasks in random order"] : Enumerable.Empty<string>(),
        ];
        var promise = run.World.Violation!.Promise;
        var text = new StringBuilder($"{promise.Words}\n\n{headline} "
            + $"Seed {plan.Seed}, {CallWords.List(facts)}. Verdict: {promise.Id}.\n");
        if (run.Services.FirstOrDefault(static service => service.VainStarts is not null) is { } down)
        {
            text.Append(down.Name).Append(' ').Append(down.VainStarts).Append(". RestartsAfter gave up.\n");
        }
        else if (promise.Id == ScenarioPromises.ServiceRuns && run.Journal.Tally.Faults > 0
            && run.Protocol is null && run.Error is { } error && Supervisor.IsOfCall(error))
        {
            text.Append("If a supervisor starts the service again after this, add .RestartsAfter<")
                .Append(error is KafkaException ? nameof(KafkaException) : error.GetType().Name)
                .Append(">() to it.\n");
        }
        if (run is { Protocol: not null, Error: { } thrown and not BrokenExpectationException }
            && FailureTraits.OwnFrameOf(thrown) is { } frame)
        {
            text.Append("It was thrown ").Append(new StackTrace(frame).ToString().Trim()).Append('\n');
        }
        if (run.Deadlocked is { } name)
        {
            text.Append(name).Append(
                " is in a deadlock, because its threads take locks in different orders.\n");
        }
        text.Append(run.Holds.Begun is [.., var hold] ? AdviceOn(hold) : "");
        if (one.Hazard?.Entry is { } entry)
        {
            text.Append("When: ").Append(entry.Condition).Append("\nCure: ").Append(entry.Cure).Append('\n');
        }
        text.AppendSection("What happened", ScenarioStory.LinesOf(run).Select(static line => $"{line}"));
        text.AppendSection(HarmWindow.Title, Explanation);
        text.AppendSection("Inputs", inputs);
        text.AppendSection("Last log lines", run.Lines);
        var unset = SetUpFields.Warnings(run.Parts, run.World.Violation!.Promise.Words);
        text.AppendSection("Warning", warnings.Concat(unset));
        text.AppendSection("Saved as", Save());
        var (kept, line) = (KeptSettings(), MarkedCase.Of(scenario, failed));
        var replay = !scenario.UsesXunit ? $"Add Replay = \"{line}\" to the Settings of the ClusterScenario."
            : secrets.Hide(kept) != kept ? $"Add Replay = \"{line}\" to the test's ClusterProperty."
            : $"[ClusterProperty({kept}Replay = \"{line}\")]";
        text.AppendSection("Repeat it", [replay]);
        text.AppendSection("See its timeline", [SavePlan()]);
        return secrets.Hide(text.ToString());
    }

    /// <summary>Returns the command that shows the plan.</summary>
    private string SavePlan()
    {
        var (one, plan, run) = failed;
        var path = Path.GetFullPath(Path.Combine("failures", $"{scenario.Name}-{one.Seed}.json"));
        var explanation = Explanation is [] ? null : Explanation;
        var outcome = PlanOutcome.Of(run.World, "the test") with { Explanation = explanation };
        var json = PlanText.Write(plan with { Outcome = outcome });
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(
                path,
                run.Secrets.Hide(json) == json ? json : $"{run.Secrets.HideInJson(JsonNode.Parse(json))}");
            return $"testbed sim show \"{path}\" --assembly \"{scenario.AssemblyPath}\"";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return $"Run the test in a folder that can be written. {error.Message}";
        }
    }

    private string AdviceOn(ThreadHold hold)
    {
        var site = hold.Access.Site;
        var isLong = hold.Rivals.Exists(static rival => rival.AfterTicks > PendingTimers.SliceTicks);
        return (isLong ? "The long hold stands for a coincidence: both threads get there at the same "
            + "moment.\n" : "")
            + (site.IsOwn || _settings.Replay is not null
                ? ""
                : $"The thread was held in the package {site.Assembly}. If the race is there, "
                    + "and you accept it, "
                    + $"add NoHoldsIn = [\"{site.Assembly}\"].\n");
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
            + (_settings.VariedInputs ? "VariedInputs = true, " : "")
            + (entries.Count > 0 ? $"BrokerSettings = [{string.Join(", ", entries)}], " : "")
            + (_settings.Arbitrary.Count > 0 ? $"Arbitrary = [{string.Join(", ", types)}], " : "");
    }
}
