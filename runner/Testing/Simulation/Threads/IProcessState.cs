using System;
using System.Reflection;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>The state that the code of a service or of the test finds in its process.</summary>
internal interface IProcessState
{
    /// <summary>The compiled program; null for the test and for a service written for the host.</summary>
    Assembly? Entry { get; }

    /// <summary>Called for each exception on a fiber of the process, before any catch block.</summary>
    void OnThrown(Exception error);
}
