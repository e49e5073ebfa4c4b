using System;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// Wraps a closure as a unit of work. For the few events that the code driving a simulation schedules.
/// </summary>
internal sealed class ActionWork(Action action) : IWork
{
    public void Run(long token) => action();
}
