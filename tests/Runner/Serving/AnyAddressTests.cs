using System.Collections.Generic;
using System.Net;
using System.Net.Sockets;
using System.Threading.Tasks;
using Testbed.Net;
using Testbed.Node.Settings;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner.Serving;

/// <summary>Which clients a broker on 0.0.0.0 takes.</summary>
public sealed class AnyAddressTests
{
    [FactWith(Need.IPv6)]
    public async Task A_listener_on_every_IPv4_address_takes_clients_of_IPv6_as_Java_does()
    {
        using var folder = new TemporaryFolder();
        KeyValuePair<string, string>[] given =
            [new("listeners", "PLAINTEXT://0.0.0.0:0"), new("log.dirs", folder.Path)];
        var settings = NodeSettingsReader.Read(given, "localhost").Settings!;
        var started = await NodeHost.Start(settings, new RealTrace());
        await using var node = started.Node!;
        using var client = new TcpClient(AddressFamily.InterNetworkV6);
        await client.ConnectAsync(IPAddress.IPv6Loopback, node.Ports[0]);
        Assert.True(client.Connected);
    }
}
