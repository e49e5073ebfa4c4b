using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net.Sockets;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Listens on the test's simulated machine, and passes requests to a real server. It runs on the simulator's
/// thread, so virtual time stands still while the real server works. Each protocol derives one class.
/// </summary>
internal abstract class BridgedServer : ICalledServer, IConnectionHost, IDisposable
{
    private const long TicksPerMicrosecond = 10;

    private Instant _downUntil;
    private CallFailure _downHow;
    private int _sessionCount;

    /// <summary>Adds the server to the run. Call it on the test's thread.</summary>
    /// <param name="host">The test's host.</param>
    /// <param name="product">The kind of server.</param>
    /// <param name="address">The address that programs use; null for any.</param>
    protected BridgedServer(ProcessHost host, ServerProduct product, ListenAddress? address)
    {
        (Host, Product, Address) = (host, product, address);
        BridgedServers.Of(host.Parts).Add(this);
        host.Journal.Tally.Remarks.Add(
            $"Not shown: a failover of {product.Name} that loses writes, because the server has no replica.");
        var shard = host.Process.Shard;
        Listener = new(World.Node(shard.Id.Node).Host, shard.Network.Listen(new("", 0), this).Port);
    }

    public ProcessHost Host { get; }

    public ServerProduct Product { get; }

    public ListenAddress? Address { get; }

    /// <summary>The address in the simulated network.</summary>
    public NetworkAddress Listener { get; }

    /// <summary>The open connections, the oldest first.</summary>
    public List<BridgedSession> Sessions { get; } = [];

    /// <summary>The virtual time since 1970, by the test's clock.</summary>
    public long NowMicroseconds =>
        ((World.Options.StartWallMs + World.Node(new NodeId(AtCall.TestNode)).WallOffsetMs) * 1_000)
        + (World.Now.Ticks / TicksPerMicrosecond);

    /// <summary>
    /// Unavailable or Throttled while the server accepts connections, but must refuse their work as one that
    /// is starting or has too many clients. Null while it is up.
    /// </summary>
    public CallFailure? Outage => World.Now < _downUntil ? _downHow : null;

    /// <summary>True while the server holds the locks of a client that is gone.</summary>
    public virtual bool HasOrphans => Sessions.Exists(static one => one.IsOrphan);

    public virtual bool HasListeners => false;

    string ICalledServer.Name => Product.Name;

    private World World => Host.World;

    /// <summary>Called on a client's fiber for each connection.</summary>
    public abstract IRequestFramer NewFramer();

    /// <summary>Called once after the run, also if the constructor has thrown. Sends nothing.</summary>
    public abstract void Dispose();

    /// <summary>Returns random numbers that depend only on the seed and on earlier draws.</summary>
    public Prng Random(string purpose) => Host.Process.Shard.Random(purpose);

    /// <summary>Runs the step on the simulator's thread. If the real server fails, the run fails.</summary>
    public void After(double ms, Action step) =>
        World.At(new Instant(World.Now.Ticks + (long)Math.Ceiling(ms * Instant.TicksPerMs)), () =>
        {
            try
            {
                step();
            }
            catch (IOException error)
            {
                FailRun($"the real {Product.Name} has failed: {error.Message}");
            }
        });

    /// <summary>Ends the run as not-deterministic.</summary>
    public void FailRun(string words) =>
        World.Fail(new BrokenPromise(ScenarioPromises.Controlled, words), NodeId.None);

    void ICalledServer.DropConnections() => After(0, DropConnections);

    void ICalledServer.Restart(long downMs, CallFailure how)
    {
        (_downUntil, _downHow) = (Instant.Max(_downUntil, World.Now.PlusMs(downMs)), how);
        After(0, () =>
        {
            DropConnections();
            OnRestart();
        });
    }

    IConnectionSink IConnectionHost.OnOpened(IConnection connection, long token)
    {
        var wire = new TicketWire(Host);
        wire.Handler = message =>
        {
            Host.Process.Scheduler.Assert(message is BridgedHello or WireClosed);
            if (message is BridgedHello hello)
            {
                Accept(wire, hello);
            }
        };
        return wire.OnOpened(connection, token);
    }

    void IConnectionHost.OnConnectFailed(long token, CloseReason reason) =>
        throw new InvariantException("a bridged server only listens");

    /// <summary>Called for each accepted connection. Must not use the real server yet.</summary>
    protected abstract BridgedSession NewSession(BridgedPeer peer);

    /// <summary>Ends all connections, and with them their transactions and locks.</summary>
    protected virtual void DropConnections() => Sessions.ToList().ForEach(static one => one.Terminate());

    /// <summary>Called after the connections have ended. Forgets what a real restart would lose.</summary>
    protected virtual void OnRestart()
    {
    }

    private void Accept(TicketWire wire, BridgedHello hello)
    {
        if (Outage is CallFailure.Refused or CallFailure.Error)
        {
            wire.Send(new BridgedEnd(SocketError.ConnectionRefused));
        }
        else if (Outage is CallFailure.TimedOut)
        {
            After(_downUntil.MsSince(World.Now) + 1, () => Accept(wire, hello));
        }
        else if (!wire.IsClosed && hello.Client.Calls.IsLive)
        {
            hello.Session = NewSession(new BridgedPeer(++_sessionCount, hello.Client, hello.Dialed, wire));
            Sessions.Add(hello.Session);
            wire.Handler = hello.Session.OnMessage;
            wire.Send(new BridgedAccept());
        }
    }
}

/// <summary>The client of a session.</summary>
/// <param name="Number">Counts the server's connections from 1.</param>
/// <param name="Client">The process that has connected.</param>
/// <param name="Dialed">The address as the client's connection string has it.</param>
/// <param name="Wire">The server's end of the simulated connection.</param>
internal sealed record BridgedPeer(int Number, ProcessHost Client, ListenAddress Dialed, TicketWire Wire);
