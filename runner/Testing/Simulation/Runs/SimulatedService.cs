using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Programs;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Stage;

namespace Testbed.Testing.Simulation;

/// <summary>
/// A service on its own simulated machine. After a crash, the service starts again with a new
/// <see cref="ServiceHost"/>. When its main method returns, its process ends. It starts again only if a
/// fault has made it return.
/// </summary>
/// <remarks>
/// RestartsAfter gives up when a program has failed 30 times in a row without any work. Failures during a
/// fault do not count. It also waits for two minutes after the last fault, because the sessions and locks of
/// a killed process may last that long.
/// </remarks>
public sealed class SimulatedService : IRunService
{
    private const long RestartMs = 1_000;
    private const int VainStartsMax = 30;

    private readonly ScenarioRun _run;
    private readonly NodeId _machine;
    private readonly Func<ServiceHost, Task> _main;
    private readonly List<Type> _restartsAfter = [];
    private readonly Supervisor _supervisor;
    private bool _isWanted = true;
    private bool _mustRestart;    // the running process is ending because of a fault
    private Instant _notBefore;
    private int _vainStarts;    // of a program, in a row, after the faults and without any work

    internal SimulatedService(ScenarioRun run, string name, NodeId machine, Func<ServiceHost, Task> main)
    {
        (_run, Name, _machine, _main) = (run, name, machine, main);
        _supervisor = new Supervisor(run.World, run.Aimed.Failing, machine.Value);
    }

    public string Name { get; }

    /// <summary>How often the service has started, including restarts after faults.</summary>
    public int StartCount { get; private set; }

    /// <summary>True from a start until the process ends.</summary>
    public bool IsRunning => Host is { Process.IsAlive: true };

    /// <summary>
    /// The folder with the files that a program has written below its working directory. They survive its
    /// crashes, and last until the run ends. The test may put files there.
    /// </summary>
    public string Folder => ProgramRun.Of(_run.Parts).Folder($"{_machine.Value}");

    /// <summary>The lines that a program has written to the console, in all its starts.</summary>
    public IReadOnlyList<string> Output => ProgramRun.Of(_run.Parts).OutputOf(Name);

    internal LoadedProgram? Program { get; set; }

    internal ProgramOptions Options { get; set; } = new();

    internal ProcessHost? Host { get; private set; }

    internal PartSet Parts => _run.Parts;

    internal NodeId Machine => _machine;

    /// <summary>True if the service is down and will start again by itself.</summary>
    internal bool IsAwaited => _isWanted && !IsRunning;

    /// <summary>True from SIGTERM to the end of the process.</summary>
    internal bool IsStopping => IsRunning && Host!.Stopping.IsCancellationRequested;

    /// <summary>Completes "billing ..." if RestartsAfter has given up on the service; else null.</summary>
    internal string? VainStarts { get; private set; }

    ProcessHost? IRunService.Host => Host;

    NodeId IRunService.Machine => _machine;

    bool IRunService.IsAwaited => IsAwaited;

    /// <summary>
    /// Makes an unhandled exception of this type restart the service after a second, as a supervisor would.
    /// Any other unhandled exception fails the test, unless it follows a failed call, an outage, a slow call
    /// or a deployment.
    /// </summary>
    public SimulatedService RestartsAfter<TException>()
        where TException : Exception
    {
        _restartsAfter.Add(typeof(TException));
        return this;
    }

    /// <summary>Ends the process as kill -9 would. It stays down until <see cref="Start"/>.</summary>
    public void Kill()
    {
        _isWanted = false;
        EndProcess();
    }

    /// <summary>
    /// Cancels <see cref="ServiceHost.Stopping"/> or sends a program SIGTERM, and runs until it has ended.
    /// </summary>
    public void Stop()
    {
        _isWanted = false;
        Host?.Process.BeginStop();
        _run.RunWhile(() => IsRunning ? $"{Name} has not ended after it was told to stop" : null);
    }

    /// <summary>Starts a service again that was killed or stopped, or that has returned.</summary>
    public void Start()
    {
        _isWanted = true;
        _run.LaunchAtNextWait();
    }

    /// <summary>Sends SIGTERM, and SIGKILL after the grace period. The service then starts again.</summary>
    void IRunService.Deploy(long graceMs)
    {
        var process = Host!.Process;
        _mustRestart = true;
        process.BeginStop();
        _run.World.At(_run.World.Now.PlusMs(graceMs), () =>
        {
            if (process.IsAlive)
            {
                RestartIn(RestartMs);
            }
        });
    }

    bool IRunService.TryExcuse(Exception error) => TryExcuse(error);

    /// <summary>Returns true if a fault explains the exception. The summary then names it.</summary>
    internal bool TryExcuse(Exception error)
    {
        if (!Host!.Calls.IsLive || !_supervisor.Excuses(Host, error))
        {
            return false;
        }
        if (!_mustRestart || Host.Stopping.IsCancellationRequested)
        {
            Tell(error);
            _run.Journal.Tally.Endings.Add((Name, error.GetType().Name.Split('`')[0]));
        }
        _mustRestart = true;
        return true;
    }

    /// <summary>Starts the process if it should run and its machine is up.</summary>
    internal void LaunchIfDue()
    {
        if (!IsAwaited || _run.AreServicesHeldDown || _run.World.Now < _notBefore
            || _run.World.Node(_machine).Shard is not { } shard)
        {
            return;
        }
        StartCount++;
        _mustRestart = false;
        var host = Host = _run.NewHost(Name, shard, OnException);
        var given = new ServiceHost(host);
        host.Process.State = new ProgramProcess(host) { Program = Program, Options = Options };
        if (Program is not null)
        {
            _run.Holds.Watch(host);
        }
        host.Process.Spawn(() => _ = RunMain(given));
    }

    /// <summary>
    /// Ends the service's process but leaves its machine up, so that a later fault can still crash it.
    /// </summary>
    internal void EndProcess()
    {
        if (IsRunning)
        {
            _run.World.Crash(_machine, CrashKind.Process);
            _run.World.Restart(_machine);
        }
    }

    private async Task RunMain(ServiceHost given)
    {
        var host = given.Inner;
        host.Log("started");
        _run.Journal.OnStarted(host, isAgain: StartCount > 1);
        try
        {
            await _main(given);
        }
        catch (OperationCanceledException) when (host.Stopping.IsCancellationRequested)
        {
            // The usual way to stop.
        }
        catch (Exception error)
        {
            host.Process.OnException(error);
            return;
        }
        if (!host.Process.IsOver && host == Host)
        {
            host.Log("returned");
            _run.Journal.OnExit(host, null);
            if (_mustRestart || _supervisor.HasGivenUp(host))
            {
                RestartIn(_supervisor.NextPauseMs());
            }
            else
            {
                Kill();
            }
        }
    }

    private void Tell(Exception error)
    {
        Host!.Log($"threw {error.GetType().Name}: {error.Message}");
        _run.Journal.OnExit(Host, error);
    }

    private void OnException(Exception error)
    {
        if (TryExcuse(error))
        {
            RestartIn(_supervisor.NextPauseMs());
            return;
        }
        Tell(error);
        if (error.GetBaseException() is MissingMemberException or TypeLoadException)
        {
            Program?.Context.VersionAdvice.ToList().ForEach(Host!.Log);
        }
        var isInVain = Program is not null && _run.World.Now >= _run.Aimed.AllEndAt
            && _run.Cluster.ActiveAt < _notBefore;
        _vainStarts = isInVain ? _vainStarts + 1 : 0;
        var isAllowed = _restartsAfter.Exists(type => type.IsInstanceOfType(error));

        // The sessions and locks that a fault has left can outlast it.
        if (isAllowed && _vainStarts > VainStartsMax && !_run.Aimed.Failing.IsAnyFaultRecent)
        {
            VainStarts = $"has failed {_vainStarts} times in a row without any work, while no fault lasted";
        }
        if (!isAllowed || VainStarts is not null)
        {
            _run.Fail(ScenarioPromises.ServiceRuns, Name, error, _machine);
            return;
        }
        RestartIn(RestartMs);
    }

    private void RestartIn(long ms)
    {
        _notBefore = _run.World.Now.PlusMs(ms);
        _run.World.At(_notBefore, LaunchIfDue);
        EndProcess();
    }
}
