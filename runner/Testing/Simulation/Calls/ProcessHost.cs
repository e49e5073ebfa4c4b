using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Testbed.Sim;
using Testbed.Testing.Simulation.Stage;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>
/// One start of a service, of the test or of a registry, as its clients and servers see it. It has the parts
/// of the run that observe and disturb calls, but cannot steer the run.
/// </summary>
internal sealed class ProcessHost
{
    private readonly RunLog _log;
    private int _clientCount;

    public ProcessHost(ServiceProcess process, World world, RunLog log, IReadOnlyList<IRunService> services)
    {
        (Process, World, _log, Services) = (process, world, log, services);
        Time = new VirtualTime(process);
        Random = new Random(process.Shard.Random("service").Below(int.MaxValue));
        Calls = new ServiceCalls(this);
    }

    /// <summary>The host of the service or test whose fiber runs on this thread, or null.</summary>
    public static ProcessHost? Current => Of(Fiber.Current?.Process);

    public ServiceProcess Process { get; }

    public string Name => Process.Name;

    public CancellationToken Stopping => Process.Stopping;

    public TimeProvider Time { get; }

    public Random Random { get; }

    public ServiceCalls Calls { get; }

    /// <summary>The clients that are open, for the test of whether the cluster is quiet.</summary>
    public List<IBusyClient> Clients { get; } = [];

    /// <summary>The service whose latest start this is, or null.</summary>
    public IRunService? Service => Services.FirstOrDefault(service => service.Host == this);

    public IReadOnlyList<IRunService> Services { get; }

    public World World { get; }

    public required RunCluster Cluster { get; init; }

    public required RunJournal Journal { get; init; }

    public required AimedFaults Aimed { get; init; }

    public required CallWork Work { get; init; }

    public required PartSet Parts { get; init; }

    public static ProcessHost? Of(ServiceProcess? process) => (process?.State as IHostedState)?.Host;

    public void Log(string line)
    {
        if (!Process.Scheduler.IsUnderControl)
        {
            Process.OnEscape("logged from a thread outside the simulation.");
        }
        else if (!Process.IsOver && Process.IsAlive)
        {
            _log.Add(Process, line);
        }
    }

    public void Sleep(TimeSpan time) => Process.WaitUntil(static () => false, Timeouts.Ms(time));

    public int NextClientNumber() => ++_clientCount;
}

/// <summary>Leads from a running thread to its host.</summary>
internal interface IHostedState : IProcessState
{
    ProcessHost Host { get; }
}
