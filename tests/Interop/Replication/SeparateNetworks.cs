using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Interop;

/// <summary>
/// One network namespace per node and one for clients, joined by a switch, so that links can be cut:
/// <code>
///   clients 10.77.0.100 -- switch --+-- port1 ---- eth0 10.77.0.1, node 1
///                                   +-- port2 ---- eth0 10.77.0.2, node 2
///                                   +-- port3 ---- eth0 10.77.0.3, node 3
/// </code>
/// The network is invisible from outside. Each namespace is kept alive by a `cat` that exits with the test
/// process, so no namespace can leak.
/// </summary>
internal sealed class SeparateNetworks : IClusterNetwork, IAsyncDisposable
{
    private const string Switch =
        "ip link set lo up && ip link add name switch type bridge"
            + $" && ip addr add {ClientsAddress}/24 dev switch && ip link set switch up";

    private const string NobodysAddress = "02:00:00:00:00:ff";
    private const string ClientsAddress = "10.77.0.100";

    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(20);

    private readonly List<ChildProcess> _places = [];    // the clients' first, then node by node

    private SeparateNetworks()
    {
    }

    /// <summary>Why this user has none; null where they can be had.</summary>
    public static string? Problem { get; } = FindProblem();

    public static async Task<SeparateNetworks> Create()
    {
        var networks = new SeparateNetworks();
        try
        {
            await networks.Open(Switch);
            for (var node = 1; node <= ClusterProcesses.NodeCount; node++)
            {
                await networks.Open("ip link set lo up");
                await networks.Connect(node);
            }
            return networks;
        }
        catch
        {
            await networks.DisposeAsync();
            throw;
        }
    }

    public string AddressOf(int node) => $"10.77.0.{node}";

    public CommandLine At(int place, CommandLine command) => command with
    {
        Program = "nsenter",
        Arguments = [$"--net=/proc/{_places[place].Id}/ns/net", "--", command.Program, .. command.Arguments],
    };

    /// <summary>Nothing reaches the node and nothing comes from it; its connections stay open.</summary>
    public Task CutOff(int node) => Run(IClusterNetwork.Clients, $"ip link set port{node} down");

    /// <summary>
    /// Drops the node's outgoing packets by sending them to an unused MAC address. The node still receives.
    /// </summary>
    public Task Mute(int node)
    {
        var others = Enumerable.Range(1, ClusterProcesses.NodeCount).Where(other => other != node)
            .Select(AddressOf).Append(ClientsAddress);
        return Run(node, string.Join(" && ", others.Select(static other =>
            $"ip neigh replace {other} lladdr {NobodysAddress} dev eth0 nud permanent")));
    }

    /// <summary>The node can talk to all others again, and they to it.</summary>
    public async Task Heal(int node)
    {
        await Run(node, "ip neigh flush dev eth0 nud permanent");
        await Run(IClusterNetwork.Clients, $"ip link set port{node} up");
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var place in _places)
        {
            await place.DisposeAsync();
        }
    }

    private static string? FindProblem()
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
        {
            return "needs root on Linux, to make network namespaces";
        }
        var trial = ProcessRun.WaitFor(new ProcessStartInfo("unshare", ["--net", "sh", "-c", Switch]));
        return trial.ExitCode == 0
            ? null
            : $"needs network namespaces, and `ip` (apt-get install iproute2): {trial.Errors.Trim()}";
    }

    /// <summary>Makes one more namespace, with what the script sets up in it.</summary>
    private async Task Open(string script)
    {
        var place = ChildProcess.Start(CommandLine.Of(
            "unshare", "--net", "sh", "-c", $"{script} && echo ready && exec cat"));
        _places.Add(place);
        if (!await place.Prints(1, StartLimit))
        {
            throw new ClientFailedException($"no network namespace: {place.ErrorText}");
        }
    }

    private async Task Connect(int node)
    {
        await Run(
            IClusterNetwork.Clients,
            $"ip link add name port{node} type veth peer name eth0 netns {_places[node].Id}"
                + $" && ip link set port{node} master switch up");
        await Run(node, $"ip addr add {AddressOf(node)}/24 dev eth0 && ip link set eth0 up");
    }

    private async Task Run(int place, string script) =>
        (await ClientProgram.Run(At(place, CommandLine.Of("sh", "-c", script)))).Succeeded();
}
