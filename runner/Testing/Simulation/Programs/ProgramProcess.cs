using System;
using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO.Hashing;
using System.Linq;
using System.Reflection;
using System.Runtime.InteropServices;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// The state of the operating system and the runtime for one start of a program. The test has one too.
/// </summary>
internal sealed class ProgramProcess : IHostedState
{
    [ThreadStatic]
    private static ProgramProcess? _outside;

    private readonly ProcessHost? _host;
    private readonly ConcurrentDictionary<string, Random> _randoms = new();
    private readonly long _seed;

    public ProgramProcess(ProcessHost? host)
    {
        (_host, StartedAt) = (host, host?.Time.GetUtcNow() ?? DateTimeOffset.UnixEpoch);
        _seed = unchecked((long)(host?.Process.Shard.Random("program").Next() ?? 0));
    }

    /// <summary>
    /// Code that outlives its run keeps its dead process. Code outside all runs, such as a generator of
    /// inputs, gets a process whose clock stands still. Nothing falls back to the real world.
    /// </summary>
    public static ProgramProcess Current => Of(ServiceProcess.Current) ?? (_outside ??= new(null));

    public ProcessHost Host => _host ?? throw new InvalidOperationException(
        "This code runs outside a simulated run, so it has no threads, timers, files or clients.");

    public bool HasHost => _host is not null;

    public bool IsLive => _host?.Process is { IsAlive: true, IsOver: false };

    public ProgramOptions Options { get; init; } = new();

    /// <summary>Null for the test and for a service written for the host.</summary>
    public LoadedProgram? Program { get; init; }

    public Assembly? Entry => Program?.Entry;

    public ProgramContext Context => Program?.Context ?? ProgramRun.Of(Host.Parts).Tests!;

    public StaticFields Statics => field ??= new();

    public ProgramThreads Threads => field ??= new();

    public ProgramConsole Console => field ??= new(this);

    public ProgramLifetime Lifetime => field ??= new(this);

    public ProgramFiles Files => field ??= new(this);

    public DateTimeOffset StartedAt { get; }

    /// <summary>The test sees a copy of the real environment.</summary>
    public Dictionary<string, string> Variables => field ??= Program is not null
        ? new(Options.Variables)
        : Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .ToDictionary(static one => $"{one.Key}", static one => $"{one.Value}");

    /// <summary>The switches and data that the program has given to AppContext.</summary>
    public Dictionary<string, object?> Switches => field ??= [];

    /// <summary>The machine's time at the last reading of a clock, and the readings at that time.</summary>
    public (long Ticks, int Count) ClockReadings { get; set; }

    /// <summary>The assemblies that the program has loaded itself.</summary>
    public List<Assembly> LoadedByName => field ??= [];

    /// <summary>The objects that are locked in place of types and literal strings.</summary>
    public ConcurrentDictionary<object, object> TypeLocks => field ??= new();

    public List<object> WeakTargets => field ??= [];

    /// <summary>Each reading adds a tick. The lead never shrinks, so no wait looks too short.</summary>
    public long ClockLeadTicks { get; set; }

    public static ProgramProcess? Of(ServiceProcess? process) => process?.State as ProgramProcess;

    public void OnThrown(Exception error)
    {
        Host.Calls.Failures.OnThrown(error);
        if (ProgramRun.Of(Host.Parts).HasSqliteForServer && !Host.Calls.IsOfTest
            && error.GetType().Name == "SqliteException"
            && error.Message.Contains("constraint failed", StringComparison.Ordinal))
        {
            Host.Journal.Tally.Suspicions.Add($"{Host.Name} broke a constraint, and got a SqliteException. A "
                + "catch block for your server's exception, such as SqlException, does not match it. If the "
                + "program relies on one, let it catch DbUpdateException, or test it with UsePostgres.");
        }
    }

    public Assembly Load(string name) => Context.Load(name);

    /// <summary>One sequence for each caller, because a shared cache draws only in the first run.</summary>
    public Random RandomOf(string site) => _randoms.GetOrAdd(
        site,
        static (name, seed) =>
            new Random((int)(XxHash3.HashToUInt64(MemoryMarshal.AsBytes(name.AsSpan()), seed) >> 33)),
        _seed);
}
