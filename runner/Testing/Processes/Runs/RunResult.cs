using System.Collections.Generic;
using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Operations;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Comparisons;
using Testbed.Testing.Processes.Launchers;
using Testbed.Testing.Processes.Setup;
using Testbed.Testing.Processes.Verdicts;

namespace Testbed.Testing.Processes.Runs;

/// <summary>A finished run: its record and its verdict, and all that a story or a search needs.</summary>
/// <param name="Record">What the verdict rests on.</param>
/// <param name="Verdict">The verdict.</param>
/// <param name="Output">The committed results.</param>
/// <param name="Events">All that has happened, with decoded records.</param>
internal sealed record RunResult(
    RunRecord Record, Verdict Verdict, RunOutput Output, IReadOnlyList<RunEvent> Events)
{
    private const int LastLinesMax = 10;

    public RunCase Case => Record.Case;

    /// <summary>Null if the run has passed, also with an accepted failure.</summary>
    public RunFinding? Finding => Verdict.Kind == VerdictKind.Accepted ? null : Verdict.Finding;

    /// <summary>Whether another run has worked at the same time, and may have disturbed this one.</summary>
    public bool WasBesideOthers { get; init; }

    /// <summary>Observations that may explain why the service does not work.</summary>
    public IReadOnlyList<string> Hints { get; init; } = [];

    /// <summary>Whether a relay has read no request in a run without faults. The hints say why.</summary>
    public bool HasUnreadServer { get; init; }

    public Instant End { get; init; }

    /// <summary>The output of each instance.</summary>
    public IReadOnlyList<(string Name, OutputTail Output)> Logs { get; init; } = [];

    /// <summary>The behavior that was known before, with that of this run if it has no faults.</summary>
    public ServiceBehavior Behavior { get; init; } = new();

    /// <inheritdoc cref="AskedTopics.Missing"/>
    public IReadOnlyList<string> MissingTopics { get; init; } = [];

    /// <summary>In a run without faults, the output of --dump before the service has started.</summary>
    public IReadOnlyList<ComparedRecord> RowsBefore { get; init; } = [];

    /// <inheritdoc cref="DumpReader.PendingFailure"/>
    public string? PendingFailure { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <inheritdoc cref="RunContext.Doubt"/>
    public string? Doubt { get; init; }

    /// <summary>The aimed faults that have happened. A fault needs its call to happen.</summary>
    public IEnumerable<RunEvent> Faults => Events.Where(static it => it.Fault is not null);

    /// <inheritdoc cref="RunRecord.Faults"/>
    public IReadOnlyList<string> FaultNames => Record.Faults;

    public IEnumerable<ObservedCall> Calls =>
        Events.Where(static it => it.Fault is null).Select(static it => it.Call).OfType<ObservedCall>();

    public int InputCount => Events.Select(static it => it.Input?.Number).OfType<int>().Distinct().Count();

    public IEnumerable<string> LastLogLines =>
        from log in Logs
        from line in log.Output.Last(LastLinesMax)
        select Logs.Count > 1 ? $"{log.Name}: {line}" : line;

    /// <summary>Returns the error that ends a test without a verdict, with the last log lines.</summary>
    public CommandException NoVerdict(string words)
    {
        var details = new StringBuilder("\n");
        details.AppendSection("Last log lines", LastLogLines);
        return CommandException.NothingRun(
            string.Join(' ', Warnings.Union(Hints).Prepend(words)).TrimEnd(), details.ToString().TrimEnd());
    }
}
