using System;
using System.IO;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Threading.Tasks;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Interop;

/// <summary>A starting node listens before it has read its dynamic config.</summary>
public sealed class EarlyConnectionTests
{
    private const int Port = 19_300;

    [Fact]
    public async Task A_client_that_connects_during_a_start_must_meet_the_dynamic_TLS_settings()
    {
        var host = new LoopbackNetwork().AddressOf(1);
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder.PathOf("node.pem"), new TestAuthority("Root").Issue("CN=node"));
        await File.WriteAllTextAsync(folder.PathOf("ca.pem"), new TestAuthority("Clients").Pem);
        await using var broker = await BrokerProcess.Start(
            $"listeners=PLAINTEXT://{host}:{Port + 1},SSL://{host}:{Port}",
            $"ssl.keystore.location={folder.PathOf("node.pem")}",
            $"ssl.truststore.location={folder.PathOf("ca.pem")}");
        Assert.True(await IsServedWithoutCertificate(host));
        (await ClientProgram.Run(TestbedProgram.Run(
            "configs", "--alter", "--broker=1", "--add-config=listener.name.ssl.ssl.client.auth=required",
            "--bootstrap-server", broker.Bootstrap))).Succeeded(broker);
        await broker.Stop();

        var (starting, isServed) = (broker.Restart(), false);
        while (!starting.IsCompleted && !(isServed = await IsServedWithoutCertificate(host)))
        {
            await Task.Delay(10);
        }
        await starting;

        Assert.False(isServed);
    }

    private static async Task<bool> IsServedWithoutCertificate(string host)
    {
        try
        {
            using var socket = new TcpClient(host, Port);
            await using var tls = new SslStream(
                socket.GetStream(), false, static (_, certificate, _, _) => certificate is not null);
            await tls.AuthenticateAsClientAsync(host);
            await tls.WriteAsync(RawClient.Request(3, 1, RawClient.Int32(0)));    // Metadata
            return await tls.ReadAsync(new byte[1]) > 0;
        }
        catch (Exception error) when (error is SocketException or IOException or AuthenticationException)
        {
            return false;
        }
    }
}
