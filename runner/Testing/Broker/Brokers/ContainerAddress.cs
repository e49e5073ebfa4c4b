using System;
using System.Linq;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Testbed.Testing;

/// <summary>
/// Finds the one address of this machine at which containers arrive if they use a given name.
/// </summary>
internal static class ContainerAddress
{
    private const string DockerName = "host.docker.internal";
    private const string PodmanName = "host.containers.internal";

    /// <summary>
    /// A name that only containers know stands for the engine's bridge. Without a bridge, the engine runs in
    /// a virtual machine and forwards to loopback, as Docker Desktop does.
    /// </summary>
    public static IPAddress Of(string host)
    {
        var own = NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(
                static it => it.GetIPProperties().UnicastAddresses,
                static (network, it) => (network.Name, it.Address))
            .Where(static it => it.Address.AddressFamily == AddressFamily.InterNetwork)
            .ToList();
        string[] bridges = host == PodmanName ? ["podman0", "cni-podman0"] : ["docker0", "podman0"];
        var named = host is DockerName or PodmanName ? [] : Resolve(host);
        return Array.Find(named, it => IPAddress.IsLoopback(it) || own.Exists(one => one.Address.Equals(it)))
            ?? bridges.SelectMany(name => own.Where(it => it.Name == name)).FirstOrDefault().Address
            ?? IPAddress.Loopback;
    }

    private static IPAddress[] Resolve(string host)
    {
        try
        {
            return Dns.GetHostAddresses(host, AddressFamily.InterNetwork);
        }
        catch (SocketException)
        {
            return [];
        }
    }
}
