using System;
using System.Text;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Serving;

/// <summary>
/// The SASL state of one connection. It takes the requests of a login, and keeps all others from their
/// handlers until the login has succeeded.
/// </summary>
/// <remarks>
/// <code>
///   state           allows                        left by
///   new             ApiVersions, SaslHandshake    SaslHandshake -> exchanging
///   exchanging      SaslAuthenticate, or a bare   success -> authenticated; failure -> failed
///                   message after handshake v0
///   authenticated   all requests                  SaslHandshake, if the session expires -> exchanging
///   failed          nothing                       the close after the delayed response
/// </code>
/// A request that the state does not allow closes the connection. So does one after the session's expiry, or
/// after the deletion of its user or token.
/// </remarks>
internal sealed class SaslSession(IShard shard, ServerConnection connection, SaslListener listener)
{
    private Func<ReadOnlyMemory<byte>, SaslStep>? _answer;    // set while exchanging
    private string _mechanism = "";
    private Instant _expiresAt = Instant.Never;
    private Func<bool>? _isRevoked;

    /// <summary>True while the next frame is a SASL message without a request header.</summary>
    public bool ExpectsBareMessage { get; private set; }

    public bool IsRevoked => _isRevoked?.Invoke() == true;

    /// <summary>Handles the request and returns true, or returns false to let its handler have it.</summary>
    public bool TryTake(Exchange exchange)
    {
        var (api, isKnown) = (exchange.Head.Api.Key, connection.Login.Peer is not null);
        if (_answer is not null && api == ApiKey.SaslAuthenticate)
        {
            OnMessage(exchange, _answer);
        }
        else if (_answer is null && api == ApiKey.SaslHandshake && (!isKnown || _expiresAt != Instant.Never))
        {
            OnHandshake(exchange);
        }
        else if (_answer is not null && api == ApiKey.SaslHandshake)
        {
            var response = new SaslHandshakeResponse { ErrorCode = ErrorCode.IllegalSaslState };
            _ = Fail(exchange, response, "the client sent a second SaslHandshake during its login");
        }
        else if (_answer is null && IsRevoked)
        {
            shard.Trace.Mark("session-revoked");
            Report($"the user or token of {connection.Login.Peer!.Principal} has been deleted");
            exchange.Disconnect();
        }
        else if (_answer is null && (isKnown ? shard.Now < _expiresAt : api == ApiKey.ApiVersions))
        {
            return false;
        }
        else
        {
            Report(isKnown && _answer is null
                ? $"the session of {connection.Login.Peer!.Principal} has expired; the client must "
                    + "re-authenticate"
                : $"the client sent {api} without logging in; check its security.protocol");
            exchange.Disconnect();
        }
        return true;
    }

    private void OnHandshake(Exchange exchange)
    {
        var reader = new WireReader(exchange.Body);
        var mechanism = SaslHandshakeRequest.Read(ref reader, exchange.Version).Mechanism;
        var response = new SaslHandshakeResponse { Mechanisms = [.. listener.Mechanisms] };
        if (!response.Mechanisms.Contains(mechanism)
            || (connection.Login.Peer is not null && mechanism != _mechanism))
        {
            response.ErrorCode = ErrorCode.UnsupportedSaslMechanism;
            _ = Fail(exchange, response, "the client chose a mechanism that the listener does not offer");
            return;
        }
        (_mechanism, _answer, ExpectsBareMessage) =
            (mechanism, listener.Begin(mechanism), exchange.Version == 0);
        exchange.Respond(response);
    }

    private void OnMessage(Exchange exchange, Func<ReadOnlyMemory<byte>, SaslStep> answer)
    {
        var reader = new WireReader(exchange.Body);
        var message = ExpectsBareMessage
            ? exchange.Body
            : SaslAuthenticateRequest.Read(ref reader, exchange.Version).AuthBytes;
        var step = message.Length > listener.FrameMaxBytes
            ? SaslStep.Failure("Authentication failed: the message is too long", "the message is too long")
            : answer(message);
        if (step.Later is { } later)
        {
            _ = RespondLater(exchange, later);
            return;
        }
        Respond(exchange, step);
    }

    private async EngineTask RespondLater(Exchange exchange, EngineOp<SaslStep> later)
    {
        exchange.ReleaseRequest();
        var step = await later;
        if (exchange.IsAbandoned)
        {
            exchange.RespondNothing();
            return;
        }
        Respond(exchange, step);
    }

    private void Respond(Exchange exchange, SaslStep step)
    {
        var isBare = ExpectsBareMessage;
        var peer = step.User is null
            ? null
            : Requester.Of(step.User, exchange.Remote.Host) with { IsByToken = step.IsByToken };
        if (peer is not null && peer != (connection.Login.Peer ?? peer))
        {
            step = SaslStep.Failure("Authentication failed: a connection cannot change its user",
                $"{connection.Login.Peer!.Principal} tried to continue as {peer.Principal}");
        }
        var response = new SaslAuthenticateResponse { ErrorMessage = "" };
        if (step.Problem is { } problem)
        {
            (response.ErrorCode, response.ErrorMessage) = (ErrorCode.SaslAuthenticationFailed, step.Reply);
            _ = Fail(exchange, isBare || step.IsTemporary ? null : response, $"{_mechanism}: {problem}");
            return;
        }
        response.AuthBytes = step.Token ?? Encoding.UTF8.GetBytes(step.Reply);
        if (peer is not null)
        {
            _isRevoked = step.IsRevoked;
            response.SessionLifetimeMs = BeginSession(peer, step.ExpiresMs);
        }
        if (isBare && peer is not null && _mechanism == SaslCredentials.KerberosName)
        {
            exchange.RespondNothing();    // the client sends the last message of GSSAPI (RFC 4752, 3.2)
        }
        else if (isBare)
        {
            exchange.RespondBare(response.AuthBytes.Span);
        }
        else
        {
            exchange.Respond(response);
        }
    }

    /// <summary>Returns the session's lifetime, or 0 if it does not expire.</summary>
    private long BeginSession(Requester peer, long? credentialExpiresMs)
    {
        var lifetimeMs = listener.SessionMs(_mechanism, credentialExpiresMs);
        _expiresAt = lifetimeMs is { } ms ? shard.Now.PlusMs(ms) : Instant.Never;
        (_answer, ExpectsBareMessage) = (null, false);
        connection.Login.OnAuthenticated(peer);
        return lifetimeMs ?? 0;
    }

    /// <summary>
    /// The pending exchange keeps later requests from starting until the connection closes.
    /// </summary>
    private async EngineTask Fail(Exchange exchange, IResponse? response, string problem)
    {
        Report(problem);
        exchange.ReleaseRequest();
        await shard.Delay(Math.Min(listener.FailureDelayMs, Limits.LoginMaxMs));
        if (response is null)
        {
            exchange.Disconnect();
            return;
        }
        connection.CloseWhenSent();
        exchange.Respond(response);
    }

    private void Report(string problem) =>
        shard.Trace.Emit(new LoginRefused(connection.Policy.Name, connection.Remote.Host, problem));
}
