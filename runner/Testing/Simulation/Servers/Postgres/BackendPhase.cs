namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// The progress of a <see cref="PostgresBackend"/> with its batch.
/// <code>
/// Idle, TakenBack            > Prelude, Running   the batch is sent, with a prelude or without
/// Copying                    > Running            the rows are sent
/// Prelude                    > Running            the prelude has its response
/// Running                    > Waiting            another session has a lock that the batch needs
/// Running, Waiting           > Sleeping           the batch calls pg_sleep
/// Waiting, Sleeping          > Running            the lock is free, or the sleep is over or cancelled
/// Prelude, Running, Waiting  > Answered           the response is complete, or the server has closed
/// Answered                   > TakenBack          the batch was cancelled and undone
/// Answered                   > Idle, Copying      the session gets the response, which may ask for rows
/// Copying                    > Idle               a fault fails the COPY
/// any other                  > Closed
/// </code>
/// </summary>
internal enum BackendPhase
{
    Idle,
    Prelude,
    Running,
    Waiting,
    Sleeping,
    Answered,
    TakenBack,
    Copying,
    Closed,
}
