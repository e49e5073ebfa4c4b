namespace Testbed.Testing.Processes.Verdicts;

/// <summary>The facts from which the end of a run follows.</summary>
internal readonly record struct RunState
{
    /// <summary>Some inputs are not yet stored or accepted.</summary>
    public bool IsFeeding { get; init; }

    public bool IsInFault { get; init; }

    /// <summary>A fault still waits for its call.</summary>
    public bool AwaitsFault { get; init; }

    /// <summary>All processes have exited like a batch job.</summary>
    public bool IsFinished { get; init; }

    /// <summary>The service runs, waits at the end of all inputs, and has no open transaction.</summary>
    public bool IsAtEnd { get; init; }

    /// <summary>The groups have committed all inputs. It is true if no input is in a topic.</summary>
    public bool IsCommitted { get; init; }

    /// <summary>After a hazard, the service waits at the end of inputs that it has never fetched.</summary>
    public bool HasSkippedInputs { get; init; }

    /// <summary>The service has not committed a record that it has written for itself.</summary>
    public bool HasOwnWork { get; init; }

    public bool HasGroup { get; init; }

    public bool HasCommitted { get; init; }

    /// <summary>A group would get some inputs again after a restart.</summary>
    public bool HasUncommittedInputs => HasGroup && !IsCommitted;

    /// <summary>A committed input may still wait in a database, a file or a loop of retries.</summary>
    public bool MayHideWork { get; init; }

    /// <summary>A process has outlived a fault, so it may retry from its memory.</summary>
    public bool HasSurvivor { get; init; }

    /// <summary>The service works from a store, in which a dead process may hold a lease.</summary>
    public bool HasOutbox { get; init; }

    /// <summary>
    /// The service sends results to a topic or a server after it has committed their input.
    /// </summary>
    public bool PublishesAfterCommit { get; init; }

    /// <summary>The content of the service's store, as the last verdict has found it.</summary>
    public StoreContent Store { get; init; }

    /// <summary>A server has refused several calls in a row, which may open a circuit breaker.</summary>
    public bool HasMetRefusals { get; init; }

    /// <summary>The time since the service last read, wrote, committed, started or rebalanced.</summary>
    public long IdleMs { get; init; }

    /// <summary>The time since the last progress with an input, or since the end of a fault.</summary>
    public long StalledMs { get; init; }

    /// <summary>The time since the results were last judged; null before that.</summary>
    public long? JudgedMs { get; init; }

    public Judgement Judgement { get; init; }
}

/// <summary>Whether work waits in the store of a service.</summary>
internal enum StoreContent
{
    Unknown,
    Empty,
    HasWork,
}

/// <summary>The state of a run's results.</summary>
internal enum Judgement
{
    Right,

    /// <summary>A run without faults has no result at all.</summary>
    Empty,

    /// <summary>The service may still mend the results.</summary>
    Incomplete,

    /// <summary>A result is missing, and the service has committed its input.</summary>
    Skipped,

    /// <summary>The results differ, and the service has parked inputs.</summary>
    Parked,

    /// <summary>No further work can mend the results.</summary>
    Broken,
}

/// <summary>The next thing that a run does.</summary>
internal enum RunStep
{
    Wait,
    Judge,
    Pass,
    Fail,
    Stuck,
}

/// <summary>The purpose of a run, which sets its patience with a missing result.</summary>
internal enum RunPurpose
{
    /// <summary>It has no faults, and shows the expected results.</summary>
    Baseline,

    /// <summary>Its failure would blame the service for the first time.</summary>
    Search,

    /// <summary>It shrinks or repeats a known failure.</summary>
    Repetition,
}
