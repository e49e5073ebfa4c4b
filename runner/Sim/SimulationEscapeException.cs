using System;

namespace Testbed.Runner.Sim;

/// <summary>
/// A simulated run did something nondeterministic: it blocked, or used the thread pool, a timer or another
/// thread. Such a run cannot be replayed.
/// </summary>
public sealed class SimulationEscapeException(string message) : Exception(message);
