using System;
using System.Net.Security;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// One step of a TLS handshake on a network shard. Only the stream travels. The socket stays on the main
/// shard and receives nothing meanwhile, so the main shard keeps the deadlines and limits of logins.
/// </summary>
internal sealed class LentHandshake(ShardHost main, SslStream stream, TlsTransport transport, TlsPeer peer)
{
    /// <summary>Set if the socket closes during the step. Only the main shard uses this.</summary>
    public CloseReason? Closed { get; set; }

    /// <param name="network">The shard that computes the step.</param>
    /// <param name="whenReturned">Runs on the main shard, and gets <see cref="Closed"/>.</param>
    public void RunOn(ShardHost network, Action<CloseReason?> whenReturned)
    {
        var departed = ((SocketNetwork)main.Network).Departed;
        departed[stream] = true;
        transport.Detach();
        main.Trace.Mark("net.handshake-lent");
        main.SendTo(network, Compute);

        void Compute()
        {
            transport.Attach(network.Buffers);
            CertificateAlerts.Prepare(stream, peer);
            transport.Resume();
            transport.Detach();
            network.SendTo(main, Return);
        }

        void Return()
        {
            departed.TryRemove(stream, out _);
            transport.Attach(main.Buffers);
            whenReturned(Closed);
        }
    }
}
