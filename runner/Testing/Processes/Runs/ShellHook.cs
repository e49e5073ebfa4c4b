using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Operations;
using Testbed.Operations.Text;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Launchers;

namespace Testbed.Testing.Processes.Runs;

/// <summary>Runs the command of a flag, such as --before or --dump, in the system's shell.</summary>
internal static class ShellHook
{
    private const int TimeMinMs = 120_000;
    private const int LastOutputMs = 200;
    private const int LinesMax = 10;

    /// <summary>
    /// Returns null if the command has exited with code 0. Otherwise tells how it has failed.
    /// </summary>
    /// <param name="context">The run.</param>
    /// <param name="flag">The flag, for the message.</param>
    /// <param name="line">The command, with placeholders.</param>
    /// <param name="outputPath">A file for the standard output alone; null to show it in a failure.</param>
    public static async Task<HookFailure?> Run(
        RunContext context, string flag, string line, string? outputPath = null)
    {
        Invariant.Assert(!context.IsInHook);
        var log = new OutputTail(context.Options.Secrets);
        var limitMs = Math.Max(context.Options.TimeoutMs, TimeMinMs);
        var filled = context.Variables.Fill(GuardedProcess.InShell(Redirected(line, outputPath)), seat: null);
        var variables = context.Variables.EnvironmentOf(seat: null);
        var words = OperatingSystem.IsWindows() ? filled : OutOfSight(filled[^1], variables);
        context.IsInHook = true;
        using var process = new GuardedProcess(words, variables);
        var output = log.Follow(process);
        await Task.WhenAny(process.Exited, context.Delay(limitMs));
        context.IsInHook = false;
        context.Stop.ThrowIfCancellationRequested();
        await Task.WhenAny(output, context.Delay(LastOutputMs));
        int? code = process.Exited.IsCompleted ? await process.Exited : null;
        if (code == 0)
        {
            return null;
        }
        var how = code is null ? $"has not ended in {CallWords.Time(limitMs)}" : $"exited with code {code}";
        var printed = log.Last(LinesMax).DefaultIfEmpty($"It has printed nothing: {line}");
        return new($"The command of {flag} {how}.", string.Concat(printed.Select(static it => $"\n  {it}")));
    }

    /// <exception cref="CommandException">The command has failed.</exception>
    public static async Task Require(RunContext context, string flag, string? line)
    {
        if (line is not null && await Run(context, flag, line) is { } failure)
        {
            throw CommandException.NothingRun(failure.Summary, failure.Details);
        }
    }

    /// <summary>The line may have a password, and each user of the machine can read command lines.</summary>
    private static string[] OutOfSight(string line, Dictionary<string, string> variables)
    {
        variables["TESTBED_HOOK"] = line;
        return GuardedProcess.InShell("eval \"unset TESTBED_HOOK; $TESTBED_HOOK\"");
    }

    private static string Redirected(string line, string? path) => path switch
    {
        null => line,
        _ when OperatingSystem.IsWindows() => $"({line}) >{ShellWord.Of(path)}",
        _ => $"exec >{ShellWord.Of(path)}; {line}",
    };
}

/// <summary>How a user's command has failed. The details are its last lines.</summary>
internal sealed record HookFailure(string Summary, string Details)
{
    public override string ToString() => Summary + Details;
}
