using System;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Settings;

namespace Testbed.Node.Serving;

/// <summary>The server's side of one login with GSSAPI (RFC 4752).</summary>
/// <remarks>
/// <code>
///   the client sends      the server answers with
///   its ticket            its own proof if the client has asked for one; otherwise the offer
///   nothing               after the proof: the signed offer of security layers
///   its signed choice     success
/// </code>
/// </remarks>
internal sealed class KerberosServer(IShard shard, IKerberosProvider provider, ListenerSecurity listener)
{
    private const string Refused = "Authentication failed: the broker has not accepted the Kerberos ticket; "
        + "its log tells whether the cause is clock skew, a wrong principal, an old key or a missing rule";

    private KerberosResult? _accepted;
    private bool _hasOffered;

    public SaslStep Answer(ReadOnlyMemory<byte> message)
    {
        if (message.Length > Limits.KerberosTokenMaxBytes)
        {
            return Fail($"the message has more than {Limits.KerberosTokenMaxBytes} bytes");
        }
        if (_accepted is not null)
        {
            return _hasOffered ? Finish(_accepted, message.Span) : Offer(_accepted);
        }
        var later = new EngineOp<SaslStep>(shard);
        _ = Check(message.ToArray(), later);
        return new SaslStep("") { Later = later };
    }

    private async EngineTask Check(byte[] ticket, EngineOp<SaslStep> answer)
    {
        var result = await provider.CheckTicket(shard, listener, ticket);
        if (result.Problem is { } problem)
        {
            answer.Complete(Fail(problem) with { IsTemporary = result.IsTemporary });
            return;
        }
        Invariant.Assert(_accepted is null);
        Invariant.Assert(result.User is not null);
        _accepted = result;
        answer.Complete(result.Token is [] ? Offer(result) : new SaslStep("") { Token = result.Token });
    }

    private SaslStep Offer(KerberosResult accepted)
    {
        _hasOffered = true;
        return accepted.Context!.Wrap(KerberosLayers.None) is { } offer
            ? new SaslStep("") { Token = offer }
            : Fail($"the session key of {accepted.User} cannot sign");
    }

    /// <summary>As in Kafka, the ticket alone names the user, and the authorization id is ignored.</summary>
    private SaslStep Finish(KerberosResult accepted, ReadOnlySpan<byte> choice)
    {
        using var context = accepted.Context!;
        return KerberosLayers.AllowsNone(context.Unwrap(choice))
            ? SaslStep.Success(
                accepted.User!, actsAs: null) with { ExpiresMs = shard.WallMs + accepted.LeftMs }
            : Fail($"{accepted.User} has sent a wrong signature, or demands a security layer");
    }

    private SaslStep Fail(string problem)
    {
        _accepted?.Context!.Dispose();
        return SaslStep.Failure(Refused, problem);
    }
}
