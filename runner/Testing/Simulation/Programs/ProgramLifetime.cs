using System;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Starts a program's Main method, delivers the signal to stop, and ends the process.</summary>
internal sealed class ProgramLifetime(ProgramProcess process)
{
    private readonly TaskCompletionSource _ended = new();
    private bool _isExiting;
    private bool _waitsForInput;

    public int ExitCode { get; set; }

    public List<(PosixSignal Signal, Action<PosixSignalContext> Handler)> Signals { get; } = [];

    public ConsoleCancelEventHandler? CancelKeyPress { get; set; }

    public EventHandler? ProcessExit { get; set; }

    private ProcessHost Host => process.Host;

    /// <summary>The task ends with the process, and fails if the exit code is not 0.</summary>
    public Task Run()
    {
        using (process.Context.EnterContextualReflection())
        {
            Host.Stopping.Register(OnStop);
            ThreadShims.Start(ThreadShims.New(RunMain));
        }
        return _ended.Task;
    }

    /// <summary>Runs the handlers of ProcessExit, and ends the process.</summary>
    public void Exit(int code)
    {
        ExitCode = code;
        if (!_isExiting && process.IsLive)
        {
            _isExiting = true;
            ProcessExit?.Invoke(AppDomain.CurrentDomain, EventArgs.Empty);
            End(ExitCode, "");
        }
    }

    public void End(int code, string reason) => _ = code == 0
        ? _ended.TrySetResult()
        : _ended.TrySetException(
            new ProgramExitException(code, $"The program exited with code {code}. {reason}".TrimEnd()));

    /// <summary>A program that says "press Enter to exit" stops when its input ends.</summary>
    public void WaitForStop()
    {
        _waitsForInput = true;
        if (Host.Stopping.IsCancellationRequested)
        {
            // The program ignores the end of its input, so the signal ends it.
            Exit(0);
            Host.Sleep(Timeout.InfiniteTimeSpan);
        }
        Host.Process.WaitUntil(() => Host.Stopping.IsCancellationRequested);
    }

    private void RunMain()
    {
        var (main, self) = (process.Entry!.EntryPoint!, process.Threads.Current);
        process.Statics.InitializeModule(main.Module);
        object?[] arguments = main.GetParameters() is [] ? [] : [process.Options.Arguments.ToArray()];
        try
        {
            ExitCode = main.Invoke(null, BindingFlags.DoNotWrapExceptions, null, arguments, null) as int?
                ?? ExitCode;
        }
        catch (OperationCanceledException) when (Host.Stopping.IsCancellationRequested)
        {
            // The usual way to stop.
        }
        Host.Process.WaitUntil(() => !process.Threads.All.Any(
            one => one != self && one is { Body: not null, IsAlive: true, Handle.IsBackground: false }));
        Exit(ExitCode);
    }

    /// <summary>Sends SIGTERM, or Ctrl-C to a program that handles only that.</summary>
    private void OnStop()
    {
        if (!process.IsLive)
        {
            return;    // the token is also cancelled after the run
        }
        var isTerminated = Signals.Exists(static one => one.Signal == PosixSignal.SIGTERM);
        var signal = new PosixSignalContext(isTerminated ? PosixSignal.SIGTERM : PosixSignal.SIGINT);
        var key =
            (ConsoleCancelEventArgs)RuntimeHelpers.GetUninitializedObject(typeof(ConsoleCancelEventArgs));
        Signals.FindAll(one => one.Signal == signal.Signal).ForEach(one => one.Handler(signal));
        if (!isTerminated)
        {
            CancelKeyPress?.Invoke(null, key);
        }
        if (!signal.Cancel && !key.Cancel && !_waitsForInput)
        {
            Exit(0);
        }
    }
}
