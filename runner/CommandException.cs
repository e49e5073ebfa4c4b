using System;

namespace Testbed.Runner;

/// <summary>
/// An expected failure of a command. The message tells the user what went wrong and what to do. The program
/// exits with <paramref name="exitCode"/>, by default <see cref="ExitCode.Failed"/>.
/// </summary>
public sealed class CommandException(string message, int exitCode = ExitCode.Failed) : Exception(message)
{
    public int ExitCode => exitCode;

    /// <summary>
    /// Creates a failure with the usage exit code, for a command that could not run. Simulation commands use
    /// it, because for them <see cref="ExitCode.Failed"/> means that a check has failed.
    /// </summary>
    public static CommandException NothingRun(string message) => new(message, Runner.ExitCode.Usage);
}
