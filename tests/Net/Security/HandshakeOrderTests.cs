using System;
using System.Buffers;
using System.Collections.Generic;
using System.IO.Pipelines;
using System.Linq;
using System.Net.Security;
using System.Threading.Tasks;
using Pipelines.Sockets.Unofficial;
using Testbed.Foundation;
using Testbed.Net;
using Xunit;

namespace Testbed.Tests.Net;

public sealed class HandshakeOrderTests
{
    private const int CrowdSize = 40;

    [Fact]
    public async Task Begun_handshakes_continue_before_a_crowd_of_new_ones_begins()
    {
        using var certificate = SelfSigned.ForServer("n");
        var (hello, steps) = (await ClientHello(), new List<int>());
        await using var shard = new TestShard(portable: !OperatingSystem.IsLinux());
        Func<SslStream, TlsPeer, Task> accept = (stream, _) => stream.AuthenticateAsServerAsync(certificate);
        var crowd = Enumerable.Range(0, CrowdSize)
            .Select(it => new ScriptedSocket(shard.Host, $"host-{it}", steps)).ToList();

        await shard.Run(_ => crowd.ForEach(it => it.Begin(accept, hello)));
        await shard.Until(() => steps.Count == 2 * CrowdSize);
        await shard.Run(_ => crowd.ForEach(static it => it.Dispose()));

        var unfinished = Enumerable.Range(1, steps.Count).Select(count => steps.Take(count).Sum());
        Assert.InRange(unfinished.Max(), 1, 2 * NetLimits.HandshakeStepsPerTurn);
    }

    private static async Task<byte[]> ClientHello()
    {
        var (sent, received) = (new Pipe(), new Pipe());
        await using var client = new SslStream(StreamConnection.GetDuplex(received.Reader, sent.Writer));
        _ = client.AuthenticateAsClientAsync("n");
        return (await sent.Reader.ReadAsync()).Buffer.ToArray();
    }

    /// <summary>Sends a ClientHello and then a byte. Notes the two steps as 1 and -1.</summary>
    private sealed class ScriptedSocket(ShardHost shard, string host, List<int> steps)
        : IConnection, IConnectionSink, IDisposable
    {
        private TlsConnection _tls = null!;
        private int _deliveredCount;

        public NetworkAddress Remote => new(host, 1);

        public long UnsentBytes => 0;

        public void Begin(Func<SslStream, TlsPeer, Task> handshake, byte[] hello)
        {
            _tls = new TlsConnection(shard, this, handshake);
            _tls.Start(this);
            Deliver(hello);
        }

        /// <summary>Each handshake step ends with this call.</summary>
        public void ResumeReading()
        {
            if (_deliveredCount == 1)
            {
                steps.Add(1);
                shard.Post(() => Deliver([22]));
            }
            else if (_deliveredCount == 2)
            {
                steps.Add(-1);
            }
        }

        public void Send(Lease lease, int start, int count) => lease.Release();

        public void SendFile(FileRange range) => throw new NotSupportedException();

        public void PauseReading()
        {
        }

        public void Close(CloseReason reason) => throw new InvalidOperationException(_tls.TlsProblem);

        public Memory<byte> ReceiveBuffer() => throw new NotSupportedException();

        public void OnReceived(int count) => throw new NotSupportedException();

        public void OnDrained()
        {
        }

        public void OnClosed(CloseReason reason)
        {
        }

        public void Dispose() => _tls.OnClosed(CloseReason.Local);

        private void Deliver(byte[] bytes)
        {
            _deliveredCount++;
            bytes.CopyTo(_tls.ReceiveBuffer());
            _tls.OnReceived(bytes.Length);
        }
    }
}
