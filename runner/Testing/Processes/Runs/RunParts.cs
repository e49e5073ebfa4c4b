using System;
using System.IO;
using System.Net.Sockets;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Operations;
using Testbed.Sim.Faults;
using Testbed.Testing.Processes.Setup;
using Testbed.Testing.Processes.Verdicts;

namespace Testbed.Testing.Processes.Runs;

/// <summary>Connects the parts of one run, and ends them.</summary>
internal sealed class RunParts : IAsyncDisposable
{
    // A container's user must be able to write {dir}. Its parent keeps the machine's other users out.
    private readonly DirectoryInfo _parent = Directory.CreateTempSubdirectory("testbed-run-");
    private readonly DirectoryInfo _root;
    private readonly string _dumpPath = Path.GetTempFileName();
    private readonly GroupSessions _sessions;
    private readonly RunServers _servers;
    private readonly ConnectionHazards _hazards;
    private readonly TopicFeeder _topics;
    private readonly PostFeeder _posts;

    public RunParts(RunContext context, RunCase one, RunTerms terms, RunEnding ending)
    {
        var isBaseline = terms.Purpose == RunPurpose.Baseline;
        Context = context;
        _root = _parent.CreateSubdirectory("dir");
        _sessions = new GroupSessions(context, hasSecondFault: one.Faults.Count > 1);
        _servers = new RunServers(context);
        Instances = new ServiceInstances(context, _sessions, _root.FullName, isBaseline);
        Store = new ServiceStore(context, Instances, _root);
        Faults = new FaultAimer(context, one.Faults, Instances, new(context, Instances, _sessions, _servers));
        _hazards = new ConnectionHazards(context, Instances);
        Watch = new RunWatch(context, one, Instances, _sessions, Faults, _hazards, Store);
        var writer = new InputWriter(context);
        _topics = new TopicFeeder(context, writer, new(context, writer, Instances, _hazards));
        _posts = new PostFeeder(
            context, one, Instances, Faults, () => ending.IsOverdue(Watch.State with { IsAtEnd = false }));
        Feeder = new InputFeeder(context, Instances, Watch.Readiness, _topics, _posts, Store);
        Decoder = new(context.Cluster.Brokers.SchemaRegistryUrl, context.Options.BareSubjects, context.Stop)
        {
            Messages = context.Options.Messages,
        };
        Dumps = new DumpReader(context, _dumpPath);
        Collector = new ResultCollector(context, Decoder, Dumps);
    }

    public RunContext Context { get; }

    public ServiceInstances Instances { get; }

    public FaultAimer Faults { get; }

    public RunWatch Watch { get; }

    public InputFeeder Feeder { get; }

    public RecordDecoder Decoder { get; }

    public DumpReader Dumps { get; }

    public ResultCollector Collector { get; }

    public ServiceStore Store { get; }

    public bool HasDeclinedNeededTls => _servers.HasDeclinedNeededTls;

    /// <summary>Does all that comes before the start of the service.</summary>
    /// <exception cref="CommandException">A port, a server, an input or --before fails.</exception>
    public async Task Prepare(int job)
    {
        Context.Variables.Set("dir", _root.FullName);
        Context.Variables.Set("job", $"{job}");
        Context.Variables.SetAddress("bootstrap", Context.Cluster.Bootstrap);
        Context.Variables.Set("registry", Context.Cluster.Brokers.SchemaRegistryUrl);
        Instances.Prepare();
        _servers.Start(Tap);
        Context.OwnPorts.UnionWith(_servers.Ports);
        Context.OwnPorts.Add(Context.Cluster.Bootstrap.Port);
        Context.OwnPorts.Add(new Uri(Context.Cluster.Brokers.SchemaRegistryUrl).Port);
        await Context.Cluster.Prepare(Context.Options, Context.Behavior);
        await ShellHook.Require(Context, "--before", Context.Options.Before);
        if (!Context.Behavior.IsKnown && Context.Options.Others is [])
        {
            await _servers.RequireServers();
        }
        await _topics.Prepare();
        Store.OnPrepared();
        Context.Progress.HasBegun = Context.Options is { InputCount: 0, AfterStart: null };
    }

    public IConnectionTap? Tap(Socket client, int broker) => Instances.OwnerOf(client) is { } process
        ? new ServiceConnection(Context, _sessions, Faults, _hazards, process, new(client, broker))
        : null;

    public ServiceBehavior ReadBehavior() =>
        new BehaviorReader(Context, Instances.All, _sessions, Watch.Readiness).Read()
            with { Footprint = Store.Footprint };

    public async ValueTask DisposeAsync()
    {
        Invariant.Assert(Context.Stop.IsCancellationRequested);
        await Instances.KillAll();
        await Context.Drain();
        Instances.Dispose();
        _servers.Dispose();
        _posts.Dispose();
        Decoder.Dispose();
        try
        {
            File.Delete(_dumpPath);
            _parent.Delete(recursive: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The service has left files that this user cannot delete, or has deleted the folder.
        }
    }

    private RelayedConnection? Tap(Socket client, string server, ServiceCallKind kind) =>
        Instances.OwnerOf(client) is { } process ? new(Context, Faults, process, server, kind) : null;
}
