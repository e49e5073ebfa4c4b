namespace Testbed.Sim.Oracles;

/// <summary>How a promise is checked.</summary>
public enum WatchKind
{
    /// <summary>Simulator types check the promise and report violations under its id.</summary>
    Oracle,

    /// <summary>
    /// The checkers of client histories cover the promise, possibly under other rule names.
    /// </summary>
    Clients,

    /// <summary>Dedicated tests check the promise against their own model.</summary>
    Tests,

    /// <summary>The promise is not checked yet, because its feature is not implemented.</summary>
    Feature,
}
