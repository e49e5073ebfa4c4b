using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net.Sockets;
using System.Threading.Tasks;
using Testbed.Operations;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Launchers;
using Testbed.Testing.Processes.Relays;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Runs;

/// <summary>The relays of --relay and the servers of --http, for one run.</summary>
internal sealed class RunServers(RunContext context) : IDisposable
{
    private readonly Dictionary<string, ProtocolRelay> _relays = [];
    private readonly List<HttpStandIn> _standIns = [];

    /// <inheritdoc cref="ProtocolRelay.HasDeclinedNeededTls"/>
    public bool HasDeclinedNeededTls => _relays.Values.Any(static it => it.HasDeclinedNeededTls);

    public IEnumerable<int> Ports => _relays.Values.Select(static relay => relay.Address.Port);

    /// <summary>Starts them, and sets their placeholders.</summary>
    /// <param name="tapOf">Gets a client's socket, the server's name and the kind of its calls.</param>
    /// <exception cref="CommandException">A port is taken.</exception>
    public void Start(Func<Socket, string, ServiceCallKind, IServerTap?> tapOf)
    {
        foreach (var (name, server, port) in context.Options.Relays)
        {
            PrivateCluster.RequireFree("--relay", port);
            _relays.Add(name, new(server, port, it => tapOf(it, name, ServiceCallKind.ServerCommand)));
            context.Variables.SetAddress(name, _relays[name].Address);
        }
        foreach (var (name, source, port) in context.Options.HttpServers)
        {
            PrivateCluster.RequireFree("--http", port);
            var standIn = StartStandIn(name, source);
            _relays[name] = new(standIn.Address, port, it => HttpTapOf(it, name))
            {
                IgnoresSignatures = !standIn.Forwards,
            };
            context.Variables.SetUrl(name, _relays[name].Address);
        }

        // The last request of a dead process has no owner. It must not change a server without being counted.
        IServerTap? HttpTapOf(Socket client, string name) => tapOf(client, name, ServiceCallKind.Http)
            ?? (SocketOwners.HasPeerGone(client) ? throw new IOException("The client has gone.") : null);
    }

    /// <exception cref="CommandException">The server of a relay takes no connection.</exception>
    public async Task RequireServers()
    {
        foreach (var (name, server, _) in context.Options.Relays)
        {
            if (!await _relays[name].IsServerUp(context.Options.TimeoutMs, context.Stop))
            {
                throw CommandException.NothingRun(
                    $"--relay {name}: cannot connect to {server}. Start that server first.");
            }
        }
    }

    /// <summary>Cuts the connections to a server, and refuses new ones for this time.</summary>
    public Task Outage(string name, long ms) => _relays[name].Outage(ms, context.Stop);

    public void Dispose()
    {
        _relays.Values.ToList().ForEach(static it => it.Dispose());
        _standIns.ForEach(static it => it.Dispose());
    }

    private static string UnusedWarningOf(StatusRule rule) =>
        $"--status '{rule}' has set the status of no response without faults. Check its method and path.";

    private HttpStandIn StartStandIn(string name, string? source)
    {
        var statuses = context.Options.Statuses.Where(rule => rule.Server == name).ToList();
        statuses.ForEach(rule => context.Warnings[UnusedWarningOf(rule)] = true);
        _standIns.Add(new(source is null ? null : context.Variables.Fill(source, seat: null))
        {
            Statuses = statuses,
            OnStatusUsed = rule => context.Warnings.TryRemove(UnusedWarningOf(rule), out _),
            OnUnknown = (sent, what) => context.Keep(Task.FromException(ErrorOf(name, sent, what))),
        });
        return _standIns[^1];
    }

    private CommandException ErrorOf(string name, SentHttp sent, string unknown) => new(
        $"{context.Options.Name} has sent {sent.Method} {SecretForms.Hide(sent.Target)} to {name}, but the "
            + $"stub does not know {unknown}. Forward to a real server with --http {name}=URL, or put the "
            + $"answer into the file FOLDER{(sent.Names is [] ? "/index" : sent.Path)} and use "
            + $"--http {name}=FOLDER.",
        ExitCode.Usage)
    {
        IsCertain = true,
    };
}
