using System;
using System.Threading;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// Passes the turn from one thread to another. SemaphoreSlim would yield the processor while it spins, which
/// costs a whole time slice for each turn on a busy machine.
/// </summary>
internal sealed class Baton
{
    private const int Spins = 40;
    private const int SpinLength = 10;
    private const int SkipsAfterVainSpin = 8;    // turns are long, or other runs use all processors

    [ThreadStatic]
    private static int _skipsLeft;

    private readonly object _gate = new();
    private volatile bool _isPassed;

    public void Pass()
    {
        lock (_gate)
        {
            _isPassed = true;
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Returns false after the timeout. Only one thread may wait.</summary>
    public bool Take(int timeoutMs = Timeout.Infinite)
    {
        if (_skipsLeft > 0 && timeoutMs != 0)
        {
            _skipsLeft--;
        }
        else
        {
            Spin();
        }
        lock (_gate)
        {
            if (!_isPassed && timeoutMs != 0)
            {
                Monitor.Wait(_gate, timeoutMs);
            }
            (var isTaken, _isPassed) = (_isPassed, false);
            return isTaken;
        }
    }

    private void Spin()
    {
        for (var count = 0; count < Spins && !_isPassed; count++)
        {
            Thread.SpinWait(SpinLength);
        }
        _skipsLeft = _isPassed ? 0 : SkipsAfterVainSpin;
    }
}
