using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Node.Quorum;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Metadata;

/// <summary>
/// Sends requests to the active controller, whether it is local or remote. Requests are retried until the
/// timeout, so the controller may execute one more than once. A repeated CreateTopics fails, so forwarded
/// requests wait longer. They have their own connection, which a late heartbeat does not close.
/// </summary>
internal sealed class ControllerLink : IMetadataWatcher
{
    private const long RetryMs = 20;
    private const long AttemptMaxMs = 2_000;    // a dead controller may not close the connection
    private const long ForwardedAttemptMaxMs = 10_000;
    private const long CloseDelayMs = 100;      // lets a resigning controller send its last response

    private readonly IShard _shard;
    private readonly ClusterMetadata _metadata;
    private readonly MetadataQuorum _quorum;
    private readonly ActiveController? _own;
    private BrokerConnection? _connection;    // to the remote controller
    private BrokerConnection? _forwarding;
    private NodeId _connectedTo = NodeId.None;
    private int _failureCount;    // since the disk has stalled

    /// <param name="shard">Provides the network and timers.</param>
    /// <param name="metadata">Provides the active controller's id.</param>
    /// <param name="quorum">Provides the controllers' addresses.</param>
    /// <param name="own">This node's controller; null on a broker-only node.</param>
    public ControllerLink(
        IShard shard, ClusterMetadata metadata, MetadataQuorum quorum, ActiveController? own)
    {
        _shard = shard;
        _metadata = metadata;
        _quorum = quorum;
        _own = own;
        metadata.Watch(this);
    }

    /// <summary>The voters, formatted for log messages as `1 at host:9093, 2 at host:9094`.</summary>
    public string Controllers => string.Join(", ", _quorum.Voters.Voters.Select(static voter =>
        voter.Endpoints is [var endpoint, ..]
            ? $"{voter.Key.Node} at {endpoint.Address}"
            : $"{voter.Key.Node}"));

    /// <summary>
    /// A node with a stalled disk learns of no new controller, but must tell it so. It tries each voter.
    /// </summary>
    private NodeId Target => _quorum.Waits.IsStalled && _failureCount > 0
        && _quorum.Voters.Voters is [_, ..] voters && _quorum.LiveLeader != _quorum.Self.Node
            ? voters[_failureCount % voters.Count].Key.Node
            : _metadata.Controller;

    public void OnChanged(IReadOnlyCollection<Uuid> topics) => LeaveFormerController();

    /// <summary>
    /// Closes the connections soon after the controller changes, so that requests do not wait for a former
    /// controller that may be dead.
    /// </summary>
    private void LeaveFormerController()
    {
        if (_connectedTo != Target)
        {
            _ = CloseLater(_connection);
            _ = CloseLater(_forwarding);
            (_connection, _forwarding, _connectedTo) = (null, null, NodeId.None);
        }
    }

    private async EngineTask CloseLater(BrokerConnection? left)
    {
        if (left is not null)
        {
            await _shard.Delay(CloseDelayMs);
            left.Close();
        }
    }

    /// <summary>
    /// Sends a request. Returns null on timeout, although the request may have taken effect.
    /// </summary>
    /// <param name="request">The request for the controller.</param>
    /// <param name="timeoutMs">The total time for all attempts.</param>
    /// <param name="access">
    /// The sender of a forwarded request; the default for the node's own request.
    /// </param>
    public async EngineTask<TResponse?> Ask<TResponse>(
        IRequest request, long timeoutMs, RequestAccess access = default)
        where TResponse : class, IResponse
    {
        var deadline = _shard.Now.PlusMs(timeoutMs);
        var attemptMaxMs = access.Who is null ? _shard.Knobs.FirstControllerAttemptMs : ForwardedAttemptMaxMs;
        while (_metadata.Problem is null && _shard.Now < deadline)
        {
            var response = _own is not null && Target == _quorum.Self.Node
                ? await _own.Respond(request, access)
                : await AskThere(request, access, Instant.Min(deadline, _shard.Now.PlusMs(attemptMaxMs)));
            if (response is not null)
            {
                return (TResponse)response;
            }
            _failureCount = _quorum.Waits.IsStalled ? _failureCount + 1 : 0;
            attemptMaxMs = long.Max(attemptMaxMs, AttemptMaxMs);
            await _shard.Delay(RetryMs);
        }
        return null;
    }

    private async EngineTask<IResponse?> AskThere(IRequest request, RequestAccess access, Instant deadline)
    {
        var isForwarded = access.Who is not null;
        if (Renew(ref isForwarded ? ref _forwarding : ref _connection) is not { } connection)
        {
            return null;
        }
        // A new connection guesses Testbed. If that is wrong, nothing is sent, and the next attempt knows.
        var isKafka = connection.Versions is { } known && KafkaControllers.IsKafka(known);
        var terms = new RequestOptions(Math.Max(deadline.MsSince(_shard.Now), 1))
        {
            Suits = node => KafkaControllers.IsKafka(node) == isKafka,
        };
        if (!isForwarded && (isKafka || _shard.Knobs.AsksWithoutEnvelope > 0))
        {
            return await KafkaControllers.Ask(connection, request, terms);
        }
        var outcome = await connection.Send<EnvelopeResponse>(
            Envelopes.Wrap(_shard.Buffers, request, access, isKafka), terms);
        if (outcome.Response?.ErrorCode == ErrorCode.UnsupportedVersion)
        {
            return ErrorResponses.To(request, access.Version, ErrorCode.UnsupportedVersion);
        }
        return outcome.TryResponse(out var envelope) && envelope.ErrorCode == ErrorCode.None
            ? Envelopes.Unwrap(request.ApiKey, envelope, Envelopes.VersionOf(request.ApiKey, access))
            : null;
    }

    /// <summary>Points a connection at the controller. Returns null while its address is unknown.</summary>
    private BrokerConnection? Renew(ref BrokerConnection? connection)
    {
        if (_quorum.Voters.Find(Target) is not { Endpoints: [var endpoint, ..] }
            || _quorum.Avoids(Target, endpoint.Address))
        {
            return null;
        }
        LeaveFormerController();    // another watcher may send a request before OnChanged runs
        var address = _quorum.ServingAddress(Target) ?? endpoint.Address;
        if (connection is null || connection.Address != address)
        {
            connection?.Close();

            // With the clients' timeout, a handshake that a power cut interrupts would outlast the session.
            var options = new ConnectionOptions
            {
                ClientId = Envelopes.TestbedClientId,
                Security = _quorum.Security,
                SetupTimeoutMs = AttemptMaxMs,
            };
            connection = new BrokerConnection(_shard, address, options);
            _connectedTo = Target;
        }
        return connection;
    }
}
