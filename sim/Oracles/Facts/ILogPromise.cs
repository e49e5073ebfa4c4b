using Testbed.Foundation;

namespace Testbed.Sim.Oracles;

/// <summary>
/// A stateless check that is called for each trace event of a log, with the log's state before the event.
/// </summary>
internal interface ILogPromise
{
    /// <summary>The id in <see cref="PromiseCatalogue"/>.</summary>
    string Id { get; }

    /// <summary>Describes the violation, or returns null. The caller adds the partition name.</summary>
    string? Judge(LogLedger log, ITraceEvent happened);
}
