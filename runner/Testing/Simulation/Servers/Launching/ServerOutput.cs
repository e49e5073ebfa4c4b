using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.IO;
using System.Threading;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Reads the output of a private server, to learn when it is ready and when it has ended. It uses threads of
/// its own, because the simulator watches the thread pool.
/// </summary>
internal sealed class ServerOutput
{
    private const string ReadyWords = "ready to accept connections";    // of PostgreSQL, Redis and Valkey
    private const string MongoReadyWords = "Waiting for connections";
    private const int LinesMax = 20;

    private readonly Queue<string> _lines = [];    // also the lock of all fields
    private int _openCount;
    private bool _isReady;

    /// <summary>True once each process that has inherited the output has ended.</summary>
    public bool HasEnded => Await(() => _openCount == 0, TimeSpan.Zero);

    public void Follow(Process process)
    {
        foreach (var stream in new[] { process.StandardOutput, process.StandardError })
        {
            lock (_lines)
            {
                _openCount++;
            }
            new Thread(() => Read(stream)) { IsBackground = true, Name = "testbed server" }.UnsafeStart();
        }
    }

    /// <summary>Returns false if the server has ended, or if the real time has passed.</summary>
    public bool AwaitReady(TimeSpan limit) => Await(() => _isReady || _openCount == 0, limit) && !HasEnded;

    public bool AwaitEnd(TimeSpan limit) => Await(() => _openCount == 0, limit);

    /// <summary>The last lines.</summary>
    public override string ToString()
    {
        lock (_lines)
        {
            return string.Join('\n', _lines);
        }
    }

    private bool Await(Func<bool> condition, TimeSpan limit)
    {
        var watch = Stopwatch.StartNew();
        lock (_lines)
        {
            while (!condition() && limit - watch.Elapsed is { Ticks: > 0 } rest)
            {
                Monitor.Wait(_lines, rest);
            }
            return condition();
        }
    }

    private void Read(StreamReader stream)
    {
        using (stream)
        {
            while (stream.ReadLine() is { } line)
            {
                Add(line);
            }
        }
        lock (_lines)
        {
            _openCount--;
            Monitor.PulseAll(_lines);
        }
    }

    private void Add(string line)
    {
        lock (_lines)
        {
            _lines.Enqueue(line);
            if (_lines.Count > LinesMax)
            {
                _lines.Dequeue();
            }
            _isReady |= line.Contains(ReadyWords, StringComparison.OrdinalIgnoreCase)
                || line.Contains(MongoReadyWords, StringComparison.Ordinal);
            Monitor.PulseAll(_lines);
        }
    }
}
