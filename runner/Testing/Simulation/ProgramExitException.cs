using System;

namespace Testbed.Testing.Simulation;

/// <summary>
/// A program has ended with an exit code other than 0. That fails the test, unless
/// <see cref="SimulatedService.RestartsAfter"/> names this exception.
/// </summary>
public sealed class ProgramExitException : Exception
{
    internal ProgramExitException(int exitCode, string message)
        : base(message) => ExitCode = exitCode;

    public int ExitCode { get; }
}
