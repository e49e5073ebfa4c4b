using System;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Net;
using Testbed.Testing.Processes.Launchers;

namespace Testbed.Testing.Processes.Runs;

/// <summary>Sends signals to one process of the service, and ends it with its children.</summary>
/// <param name="process">Learns of each change.</param>
/// <param name="program">The process or the container.</param>
/// <param name="log">Receives its output.</param>
internal sealed class ProcessControl(TestedProcess process, LaunchedProgram program, OutputTail log)
{
    private const int LastOutputMs = 1_000;

    private readonly Lock _lock = new();
    private readonly Task _drained = log.Follow(program);
    private Task? _ending;

    public Task<int> Exited => program.Exited;

    /// <summary>Completes when the process and all children that share its output have ended.</summary>
    public Task Drained => Task.WhenAll(_drained, Exited);

    /// <inheritdoc cref="LaunchedProgram.Session"/>
    public int? Session => program.Session;

    public bool Has(string socket) => program.Has(socket);

    public void Signal(string signal)
    {
        if (!process.IsGone)
        {
            program.Signal(signal);
            process.IsFrozen = signal == "STOP";
        }
    }

    /// <summary>Kills the process and its children, if they still run.</summary>
    public Task Kill()
    {
        lock (_lock)
        {
            if (!OperatingSystem.IsWindows())
            {
                Signal("KILL");
            }
            process.IsGone = true;
            return _ending ??= Task.Run(async () =>
            {
                program.Dispose();
                await _drained.EndsWithin(TimeSpan.FromMilliseconds(LastOutputMs));
            });
        }
    }
}
