using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Shared;

/// <summary>
/// A broker without logs and without a metadata image. It registers, sends heartbeats, and accepts
/// connections on which it never responds.
/// </summary>
internal sealed class StandInBroker(IShard shard, IEnumerable<NetworkAddress> controllers)
    : IConnectionHost, IConnectionSink
{
    private const long HeartbeatMs = 2_000;
    private const long RetryMs = 100;

    private readonly BrokerConnection[] _controllers =
        [.. controllers.Select(it => new BrokerConnection(shard, it, new ConnectionOptions()))];

    private readonly byte[] _discarded = new byte[4_096];
    private int _active;    // the index of the controller that has responded last

    public int HeartbeatCount { get; private set; }

    public async EngineTask Run(string clusterId, NetworkAddress own)
    {
        _ = shard.Network.Listen(own, this);
        var (id, random) = (shard.Id.Node.Value, shard.Random("ids"));
        var registered = await Ask<BrokerRegistrationResponse>(new BrokerRegistrationRequest
        {
            BrokerId = id,
            ClusterId = clusterId,
            IncarnationId = random.NextUuid(),
            LogDirs = [random.NextUuid()],
            Rack = null,
            Listeners = [new() { Name = "PLAINTEXT", Host = own.Host, Port = (ushort)own.Port }],
            Features =
            [
                .. Features.Supported.Select(static it => new BrokerRegistrationRequestFeature
                {
                    Name = it.Name,
                    MinSupportedVersion = it.Lowest,
                    MaxSupportedVersion = it.Highest,
                }),
            ],
        });
        Invariant.Assert(registered.ErrorCode == ErrorCode.None);
        var heartbeat = new BrokerHeartbeatRequest
        {
            BrokerId = id,
            BrokerEpoch = registered.BrokerEpoch,
            CurrentMetadataOffset = int.MaxValue,
        };
        while (true)
        {
            Invariant.Assert(!(await Ask<BrokerHeartbeatResponse>(heartbeat)).IsFenced);
            HeartbeatCount++;
            await shard.Delay(HeartbeatMs);
        }
    }

    /// <summary>Tries the controllers in turn, until the active one responds.</summary>
    public async EngineTask<T> Ask<T>(IRequest request)
        where T : class, IResponse<T>
    {
        while (true)
        {
            var asked = _active;
            var outcome = await _controllers[asked].Send<T>(request, new RequestOptions(30_000));
            if (outcome.TryResponse(out var response) && !IsOfInactive(response))
            {
                return response;
            }
            _active = (asked + 1) % _controllers.Length;
            await shard.Delay(RetryMs);
        }
    }

    public IConnectionSink OnOpened(IConnection connection, long token) => this;

    public Memory<byte> ReceiveBuffer() => _discarded;

    public void OnConnectFailed(long token, CloseReason reason) => throw new NotSupportedException();

    public void OnReceived(int count)
    {
    }

    public void OnDrained()
    {
    }

    public void OnClosed(CloseReason reason)
    {
    }

    private static bool IsOfInactive(IResponse response) =>
        response is BrokerRegistrationResponse { ErrorCode: ErrorCode.NotController }
            or BrokerHeartbeatResponse { ErrorCode: ErrorCode.NotController }
            or CreateTopicsResponse { Topics: [{ ErrorCode: ErrorCode.NotController }, ..] };
}
