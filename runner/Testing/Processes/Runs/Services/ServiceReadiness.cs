using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.NetworkInformation;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Runs;

/// <summary>Tells whether the programs have started, so that they can take inputs or be judged.</summary>
internal sealed class ServiceReadiness(RunContext context, ServiceInstances instances, GroupSessions sessions)
{
    public const string ConnectAdvice = "Give it that address with {bootstrap}, --env or --port. Turn off "
        + "its TLS, and any SASL mechanism but PLAIN.";

    private const int LookMs = 10;
    private const int ListPortsMs = 100;
    private const int RestartSlackMs = 5_000;

    /// <summary>A program that has not begun to read so long after it has connected only writes.</summary>
    private const int JoinMs = 4_000;

    private const string Slow = "If it starts slowly, raise --timeout";

    private (HashSet<int> Ports, Instant Until) _listed = ([], default);

    /// <summary>Whether all processes of a program are down, or have not taken up their work yet.</summary>
    public bool IsStarting => instances.All.GroupBy(static it => it.Seat.Program).Any(it => it.All(Starts));

    public static bool IsListening(int port) => ListeningPorts().Contains(port);

    public bool Reads(TestedProcess process) =>
        process.AssignmentCount > 0 || context.Progress.IsFetching(process);

    /// <summary>Whether a running process leaves the reading to another instance of its program.</summary>
    public bool StandsBy(TestedProcess process) => !process.IsGone
        && !Reads(process)
        && instances.All.Exists(other => other.Seat.Program == process.Seat.Program && Reads(other));

    /// <summary>Returns why the service cannot take inputs, or null once it can.</summary>
    public async Task<string?> Await()
    {
        var limitMs = context.Options.TimeoutMs;
        if (await context.Until(() => ReadsInputs() && instances.All.TrueForAll(IsReady), limitMs, LookMs))
        {
            return null;
        }

        // One of several programs may use neither Kafka nor its {port}. And only after this wait is it clear
        // that an instance is a standby, and not slow to start.
        var mayBeReady =
            context.Options.Others.Count > 0 || instances.All.TrueForAll(it => IsReady(it) || StandsBy(it));
        return mayBeReady && !context.Behavior.IsKnown && ReadsInputs() ? null : NotReady();
    }

    private static HashSet<int> ListeningPorts() =>
        [.. IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(static it => it.Port)];

    private string NotConnected(string name) =>
        $"{name} has not connected to the broker at {context.Cluster.Bootstrap} in "
        + $"{CallWords.Time(context.Options.TimeoutMs)}. {ConnectAdvice} {Slow}";

    private bool Starts(TestedProcess process)
    {
        if (process.IsGone)
        {
            return !process.IsFinished;
        }
        if (context.Behavior.ReadingPrograms.Contains(process.Seat.Program))
        {
            return !Reads(process);
        }
        return !process.HasConnected && context.Events.Now.MsSince(process.StartedAt) < ConnectMsOf(process);
    }

    /// <summary>A producer may connect only when it has a record, so the wait for it has a limit.</summary>
    private long ConnectMsOf(TestedProcess process)
    {
        if (!context.Behavior.IsKnown)
        {
            return context.Options is { InputCount: 0, Others: [] } ? context.Options.TimeoutMs : 0;
        }
        var isSuccessor = context.HasMetFault && !process.HasMetFault;
        return (3 * context.Behavior.StartMs) + (isSuccessor ? RestartSlackMs : 0);
    }

    private bool ReadsInputs() => !sessions.IsRebalancing && (context.Options.Inputs is []
        || context.Progress.FetchedTopics.Intersect(context.Profile.Settings.InputTopics).Any());

    private bool IsReady(TestedProcess process)
    {
        var (options, behavior, seat) = (context.Options, context.Behavior, process.Seat);
        if (process.IsFinished || (behavior.StandbyPrograms.Contains(seat.Program) && StandsBy(process)))
        {
            return true;
        }
        if (options.Others is [] && options.Inputs.Count > 0)
        {
            return Reads(process);
        }
        if (behavior.IsKnown)
        {
            return (!behavior.ReadingPrograms.Contains(seat.Program) || Reads(process))
                && (!behavior.ListeningPrograms.Contains(seat.Program) || Listens(seat));
        }
        return options.Others is []
            || Reads(process)
            || process.ConnectedAt?.PlusMs(JoinMs) < context.Events.Now
            || Listens(seat);
    }

    /// <summary>Keeps the list of ports for a while, because the system reads all sockets for it.</summary>
    private bool Listens(ProcessSeat seat)
    {
        if (context.Events.Now >= _listed.Until)
        {
            _listed = (ListeningPorts(), context.Events.Now.PlusMs(ListPortsMs));
        }
        return _listed.Ports.Contains(seat.Port);
    }

    private string NotReady()
    {
        var late = instances.All.Find(it => !IsReady(it)) ?? instances.All[0];
        if (!late.HasConnected)
        {
            return NotConnected(late.Name);
        }
        var inputs = context.Options.Inputs.Select(static it => it.Topic).Distinct().ToList();
        var others = context.Topics.Named.Except(inputs).Order(StringComparer.Ordinal).ToList();
        var hint = others is []
            ? ""
            : $"It has asked for {CallWords.Some(others)}; check --input, or create topics with --topic. ";
        var topics = CallWords.List(inputs.DefaultIfEmpty("its topics"));
        var time = CallWords.Time(context.Options.TimeoutMs);
        return $"{late.Name} has not begun to read {topics} in {time}. {hint}{Slow}";
    }
}
