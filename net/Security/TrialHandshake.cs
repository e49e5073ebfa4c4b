using System.IO.Pipelines;
using System.Net.Security;
using System.Threading.Tasks;
using Pipelines.Sockets.Unofficial;

namespace Testbed.Net;

/// <summary>
/// Runs a handshake in memory between a listener and a client with the same versions and cipher suites. Only
/// the TLS library knows which keys fit which suites.
/// </summary>
internal static class TrialHandshake
{
    // Each write continues the other side at once, so the handshake needs no other thread.
    private static readonly PipeOptions Inline = new(
        readerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 0, useSynchronizationContext: false);

    public static bool Succeeds(TlsSettings settings)
    {
        var (toServer, toClient) = (new Pipe(Inline), new Pipe(Inline));
        using var server = new SslStream(StreamConnection.GetDuplex(toServer.Reader, toClient.Writer));
        using var client = new SslStream(StreamConnection.GetDuplex(toClient.Reader, toServer.Writer));
        var (accepting, connecting) = (settings.ForServer(new()), settings.ForClient("", new()));

        // The listener's truststore is for clients, and need not cover its own certificate.
        (accepting.ClientCertificateRequired, accepting.AllowTlsResume) = (false, false);
        accepting.RemoteCertificateValidationCallback = null;
        connecting.ClientCertificateContext = null;
        connecting.RemoteCertificateValidationCallback =
            (_, sent, _, _) => settings.Identity!.TargetCertificate.Equals(sent);

        Task[] sides =
            [server.AuthenticateAsServerAsync(accepting), client.AuthenticateAsClientAsync(connecting)];
        return sides[Task.WaitAny(sides)].IsCompletedSuccessfully;
    }
}
