using System;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>Wraps a delegate as a work item, for callers outside the engine.</summary>
internal sealed class ActionWork(Action action) : IWork
{
    public void Run(long token) => action();
}
