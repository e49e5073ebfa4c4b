using System;
using System.CommandLine;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Search;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Runner.Commands.Test;

/// <summary>One test whose flags are checked and whose files are read.</summary>
internal sealed class PreparedTest
{
    private readonly TestOutput _output;
    private readonly TestOptionsReader _reader;
    private readonly TestOptions _options;
    private readonly RunCase? _replay;
    private readonly string _failures;

    /// <summary>Reads the flags.</summary>
    /// <param name="flags">The flags of the command.</param>
    /// <param name="parsed">Their values.</param>
    /// <param name="output">The command's streams.</param>
    /// <param name="name">The test's name in a file; null to name it after its service.</param>
    /// <exception cref="CommandException">A flag or a file is wrong.</exception>
    public PreparedTest(TestFlags flags, ParseResult parsed, TestOutput output, string? name = null)
    {
        _output = output;
        new TestSecrets(flags).AddTo(output.Secrets, parsed);
        _reader = new TestOptionsReader(flags, parsed, output);
        _options = _reader.Read();
        _replay = _reader.Replay(_options);
        _failures = parsed.GetRequiredValue(flags.Failures);
        Name = name ?? _options.Name;
    }

    public string Name { get; }

    /// <summary>Runs the test, and saves the files of its failure.</summary>
    /// <param name="replayLineOf">Returns the command line that repeats a run.</param>
    /// <param name="stop">Ctrl-C.</param>
    public async Task<TestReport> Run(Func<RunCase, string> replayLineOf, CancellationToken stop)
    {
        var clock = Stopwatch.StartNew();
        var test = new ServiceTest(_options, _reader.Budget(), _replay, _output.Tell);
        _reader.Warnings.ForEach(test.Outcome.Warn);
        if (ProcessFaults.Impossible is [_, ..] impossible)
        {
            test.Outcome.Warn(
                "Windows has no signals, so these faults are left out: "
                    + $"{CallWords.List(impossible.Select(EffectNames.Of))}.");
        }
        string? problem = null;
        try
        {
            await _output.Progress.ShowDuring(test.Run(stop), () => test.Progress);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            problem = $"interrupted after {CallWords.Count(test.Outcome.Runs.Count, "run")}";
        }
        catch (Exception error)
        {
            problem = TestReport.ProblemOf(error);
        }
        _output.Progress.Clear();
        return new(Name, test.Outcome)
        {
            Options = _options,
            IsReplay = _replay is not null,
            Story = test.Outcome.Failure is { } failure
                ? Save(failure, replayLineOf(failure.Run.Case))
                : null,
            Problem = problem,
            IsInterrupted = problem is not null && stop.IsCancellationRequested,
            Seconds = clock.Elapsed.TotalSeconds,
        };
    }

    private FailureStory Save(TestFailure failure, string replayLine)
    {
        var story = new FailureStory(failure, replayLine);
        _output.Secrets.AddClean(replayLine);
        if (story.Save(_failures, Name, _output.Secrets) is { } warning)
        {
            _output.Tell($"warning: {warning}");
        }
        return story;
    }
}
