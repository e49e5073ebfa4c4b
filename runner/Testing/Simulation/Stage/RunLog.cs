using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Stage;

/// <summary>Puts the log lines of the services into the trace, and keeps the last ones.</summary>
internal sealed class RunLog(World world, SecretFilter secrets)
{
    private const int LinesKept = 15;

    private readonly Queue<string> _lines = new();

    public IEnumerable<string> Lines => _lines;

    /// <summary>Whether lines count for the run's hash. Those of a compiled program never do.</summary>
    public bool IsHashed { get; set; } = true;

    public void Add(ServiceProcess process, string line)
    {
        line = secrets.HideInLog(line);
        if (process.Entry is null && IsHashed)
        {
            process.Shard.Trace.Emit(new ServiceLogged(process.Name, line));
        }
        else
        {
            world.Trace.Remark(process.Shard.Id.Node, new ServiceLogged(process.Name, line));
        }
        _lines.Enqueue($"{world.Now} s  {process.Name}: {line}");
        if (_lines.Count > LinesKept)
        {
            _lines.Dequeue();
        }
    }
}

/// <summary>A line that a simulated service has logged.</summary>
internal readonly record struct ServiceLogged(string Service, string Line) : ITraceEvent
{
    public string Name => "service-logged";

    public void Describe(ITraceFields fields)
    {
        fields.Add("service", Service);
        fields.Add("line", Line);
    }
}
