using System.IO;
using System.Runtime.ExceptionServices;

namespace Testbed.Runner.Sim;

/// <summary>
/// Prints the trace lines of a simulated run. A write failure ends the run with an exception, which the
/// simulator may report as a violation. The printer therefore keeps the exception, to rethrow it after the
/// run.
/// </summary>
internal sealed class TracePrinter(Output output)
{
    private ExceptionDispatchInfo? _failure;

    public void Print(string line)
    {
        ThrowIfFailed();
        try
        {
            output.WriteLine(line);
        }
        catch (IOException error)
        {
            _failure = ExceptionDispatchInfo.Capture(error);
            throw;
        }
    }

    public void ThrowIfFailed() => _failure?.Throw();
}
