using System;
using Testbed.Wire;

namespace Testbed.Operations;

/// <summary>
/// An expected failure of a command. The message tells the user what went wrong and what to do. The program
/// exits with <paramref name="exitCode"/>, by default <see cref="ExitCode.Failed"/>.
/// </summary>
internal sealed class CommandException(string message, int exitCode = ExitCode.Failed) : Exception(message)
{
    public int ExitCode => exitCode;

    /// <summary>The message without its <see cref="Details"/>.</summary>
    public string Summary => base.Message;

    /// <summary>Further lines, such as a program's output. Each begins with its line break.</summary>
    public string Details { get; init; } = "";

    /// <summary>Whether a search must end with this error, instead of going on or trying again.</summary>
    public bool IsCertain { get; init; }

    public override string Message => Summary + Details;

    /// <summary>The error of the broker that has caused the failure, if it is known.</summary>
    internal ErrorCode Error { get; init; }

    /// <summary>
    /// Creates a failure with the usage exit code (2), for a simulation that could not run. Simulation
    /// commands use exit code 1 for a run that violated a checked guarantee.
    /// </summary>
    public static CommandException NothingRun(string message, string details = "") =>
        new(message, Operations.ExitCode.Usage) { Details = details };
}
