using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Processes.Setup;
using Testbed.Testing.Processes.Verdicts;
using Xunit;

namespace Testbed.Tests.Runner.Trials;

/// <summary>
/// When a run ends, and how. Each row gives the facts of a service that does nothing more, and the results
/// that each judgement finds.
/// </summary>
public sealed class RunEndingTests
{
    private const int StepMs = 100;
    private const int LimitMs = 200_000;

    [Theory]
    [InlineData("Baseline", "first committed", "Right", "Pass at 6000")]
    [InlineData("Baseline", "first committed pause", "Right", "Pass at 2000")]
    [InlineData("Baseline", "first", "Right", "Pass at 36000")]
    [InlineData("Baseline", "first has-committed", "Right", "Pass at 36000")]
    [InlineData("Baseline", "first has-committed pause", "Right", "Pass at 6000")]
    [InlineData("Baseline", "has-committed", "Incomplete", "Fail at 30000")]
    [InlineData("Baseline", "first committed", "Empty", "Fail at 30000")]
    [InlineData("Baseline", "committed", "Right", "Pass at 1000")]
    [InlineData("Baseline", "committed", "Incomplete", "Fail at 3000")]
    [InlineData("Baseline", "committed own-work", "Right", "Pass at 30100")]
    [InlineData("Search", "", "Right", "Pass at 300")]
    [InlineData("Search", "exactly-once", "Right", "Pass at 1500")]
    [InlineData("Search", "committed awaits-fault", "Right", "Pass at 1000")]
    [InlineData("Search", "", "Broken", "Fail at 300")]
    [InlineData("Search", "committed", "Incomplete", "Fail at 3000")]
    [InlineData("Search", "", "Skipped", "Fail at 3000")]
    [InlineData("Search", "committed hides", "Incomplete", "Fail at 30000")]
    [InlineData("Search", "committed hides outbox", "Incomplete", "Fail at 90000")]
    [InlineData("Search", "committed hides outbox empty", "Incomplete", "Fail at 3000")]
    [InlineData("Search", "committed hides outbox empty survivor", "Incomplete", "Fail at 30000")]
    [InlineData("Search", "committed hides outbox waiting pause", "Incomplete", "Fail at 30000")]
    [InlineData("Search", "committed hides pause", "Incomplete", "Fail at 3000")]
    [InlineData("Search", "committed hides", "Parked", "Fail at 300")]
    [InlineData("Search", "committed own-work", "Incomplete", "Stuck at 30100")]
    [InlineData("Search", "committed own-work", "Parked", "Fail at 30100")]
    [InlineData("Search", "", "Incomplete", "Stuck at 30100")]
    [InlineData("Search", "refused", "Incomplete", "Stuck at 90100")]
    [InlineData("Search", "unread", "Right", "Stuck at 30100")]
    [InlineData("Search", "finished unread", "Incomplete", "Fail at 0")]
    [InlineData("Search", "committed feeding", "Broken", "never")]
    [InlineData("Search", "committed in-fault", "Right", "never")]
    [InlineData("Repetition", "committed", "Incomplete", "Fail at 300")]
    [InlineData("Repetition", "committed hides", "Incomplete", "Fail at 3000")]
    public void A_run_ends(string purpose, string facts, string judgement, string end)
    {
        var words = facts.Split(' ').ToHashSet();
        var settings = WrittenRecords.Settings with
        {
            PauseMs = words.Contains("pause") ? 1_000 : 0,
            Expectation = words.Contains("exactly-once") ? Expectation.ExactlyOnce : default,
        };
        var behavior = new ServiceBehavior { IsKnown = !words.Contains("first"), PauseMs = settings.PauseMs };
        var ending = new RunEnding(settings, behavior, Enum.Parse<RunPurpose>(purpose));

        Assert.Equal(end, EndOf(ending, StateOf(words), Enum.Parse<Judgement>(judgement)));
    }

    [Theory]
    [InlineData(false, 800, "Wait")]
    [InlineData(false, 2_100, "Judge")]
    [InlineData(true, 100, "Wait")]
    [InlineData(true, 800, "Judge")]
    public void Topics_are_judged_again_after_a_call_and_a_dump_after_a_time(
        bool hasDump, int judgedMs, string step)
    {
        var settings = WrittenRecords.Settings with { Dumps = hasDump ? ["dump"] : [] };
        var state =
            StateOf([]) with { IdleMs = 2_000, JudgedMs = judgedMs, Judgement = Judgement.Incomplete };

        Assert.Equal(
            step, $"{new RunEnding(settings, new() { IsKnown = true }, RunPurpose.Search).Next(state)}");
    }

    private static RunState StateOf(HashSet<string> words) => new()
    {
        HasGroup = true,
        IsAtEnd = !words.Contains("unread"),
        IsCommitted = words.Contains("committed"),
        IsFinished = words.Contains("finished"),
        IsFeeding = words.Contains("feeding"),
        IsInFault = words.Contains("in-fault"),
        AwaitsFault = words.Contains("awaits-fault"),
        HasOwnWork = words.Contains("own-work"),
        MayHideWork = words.Contains("hides"),
        HasMetRefusals = words.Contains("refused"),
        HasOutbox = words.Contains("outbox"),
        HasCommitted = words.Contains("has-committed"),
        HasSurvivor = words.Contains("survivor"),
        Store = words.Contains("empty") ? StoreContent.Empty
            : words.Contains("waiting") ? StoreContent.HasWork
            : StoreContent.Unknown,
    };

    private static string EndOf(RunEnding ending, RunState state, Judgement judgement)
    {
        for (var ms = 0; ms < LimitMs; ms += StepMs)
        {
            state = state with { IdleMs = ms, StalledMs = ms, JudgedMs = state.JudgedMs + StepMs };
            var step = ending.Next(state);
            if (step == RunStep.Judge)
            {
                state = state with { Judgement = judgement, JudgedMs = 0 };
                step = ending.AfterJudging(state);
            }
            if (step != RunStep.Wait)
            {
                return $"{step} at {ms}";
            }
        }
        return "never";
    }
}
