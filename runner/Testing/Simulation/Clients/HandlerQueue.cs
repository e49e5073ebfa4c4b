using System;
using System.Collections.Generic;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The calls of a client's handlers that are due. They run on fibers, in order.</summary>
internal sealed class HandlerQueue(ServiceProcess process)
{
    private readonly PriorityQueue<Action, (bool IsOrdinary, long Number)> _calls = new();
    private long _postedCount;
    private bool _isServing;
    private bool _isClosed;

    /// <summary>True if the calls wait for Consume, Poll or Flush. Otherwise one fiber runs them.</summary>
    public bool NeedsPolls { get; set; }

    public int Count => _calls.Count;

    /// <summary>The number of calls that have returned.</summary>
    public int ServedCount { get; private set; }

    /// <summary>Queues a call. An urgent call overtakes the ordinary ones.</summary>
    public void Post(Action call, bool isUrgent = false)
    {
        if (_isClosed)
        {
            return;
        }
        _calls.Enqueue(call, (!isUrgent, _postedCount++));
        process.Wake();
        if (!NeedsPolls && !_isServing)
        {
            _isServing = true;
            process.Spawn(() =>
            {
                Serve();
                _isServing = false;
            });
        }
    }

    public void Serve()
    {
        while (TryServeOne())
        {
        }
    }

    public bool TryServeOne()
    {
        if (!_calls.TryDequeue(out var call, out _))
        {
            return false;
        }
        call();
        ServedCount++;
        return true;
    }

    public void Close()
    {
        _isClosed = true;
        _calls.Clear();
    }
}
