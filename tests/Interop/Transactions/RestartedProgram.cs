using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Testbed.Tests.Interop;

/// <summary>Runs a program, and starts it again whenever it exits, as a service manager does.</summary>
internal sealed class RestartedProgram : IAsyncDisposable
{
    private const int ShownLines = 8;

    private static readonly TimeSpan Glance = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly List<ClientRun> _runs = [];
    private readonly Task _running;

    public RestartedProgram(CommandLine command) => _running = Run(command);

    /// <summary>Counts the starts and failures, and shows the last errors. Valid after the stop.</summary>
    public string Report
    {
        get
        {
            var failed = _runs.SkipLast(1).Where(static run => run.ExitCode != 0).ToList();
            return $"{_runs.Count} starts, {failed.Count} failures\n"
                + string.Join("\n---\n", failed.Append(_runs[^1]).Select(LastErrors));
        }
    }

    /// <summary>Kills the program for good.</summary>
    public async Task Stop()
    {
        await _stop.CancelAsync();
        await _running;
    }

    public async ValueTask DisposeAsync()
    {
        await Stop();
        _stop.Dispose();
    }

    private static string LastErrors(ClientRun run) => string.Join(
        '\n', run.Errors.Split('\n').Where(static line => !line.StartsWith('\t')).TakeLast(ShownLines));

    private async Task Run(CommandLine command)
    {
        while (!_stop.IsCancellationRequested)
        {
            await using var process = ChildProcess.Start(command);
            while (!await process.Ends(Glance))
            {
                if (_stop.IsCancellationRequested)
                {
                    process.Signal(UnixSignal.Kill);
                }
            }
            _runs.Add(process.Result());
            await Task.Delay(Pause, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
