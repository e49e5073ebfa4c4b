using System;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// The client's side of one SASL login or re-authentication. It turns each response into the next request,
/// and the connection sends that request in <see cref="Version"/>.
/// </summary>
public sealed class SaslLogin(IShard shard, SaslCredentials credentials)
{
    /// <summary>The version of SaslHandshake and SaslAuthenticate. Kafka has both since 2.2.</summary>
    public const short Version = 1;

    private const int RenewPercent = 85;
    private const int IterationsMax = 1_000_000;    // a server must not keep the client busy for long

    private readonly ScramMechanism? _scram = ScramMechanism.Find(credentials.Mechanism);
    private Instant _sentAt;
    private string _first = "";           // SCRAM's first message without its header
    private byte[]? _serverSignature;     // expected in SCRAM's last message

    /// <summary>Why the login has failed; null while it runs and after a success.</summary>
    public string? Problem { get; private set; }

    /// <summary>
    /// When the connection must log in again, shortly before its session expires (KIP-368).
    /// </summary>
    public Instant RenewAt { get; private set; } = Instant.Never;

    public IRequest Begin() => new SaslHandshakeRequest { Mechanism = credentials.Mechanism };

    /// <summary>Returns the next request, or null when the login has succeeded or failed.</summary>
    public IRequest? OnResponse(IResponse response)
    {
        var message = response is SaslHandshakeResponse handshake
            ? OnHandshake(handshake)
            : OnChallenge((SaslAuthenticateResponse)response);
        _sentAt = shard.Now;
        return message is null
            ? null
            : new SaslAuthenticateRequest { AuthBytes = Encoding.UTF8.GetBytes(message) };
    }

    private string? OnHandshake(SaslHandshakeResponse response)
    {
        if (response.ErrorCode != ErrorCode.None)
        {
            return Fail(response.ErrorCode == ErrorCode.UnsupportedSaslMechanism
                ? $"the listener does not offer {credentials.Mechanism}; set sasl.mechanism to one of "
                    + string.Join(", ", response.Mechanisms)
                : "the listener does not use SASL; set security.protocol to PLAINTEXT or SSL");
        }
        if (_scram is not null)
        {
            _first = $"n={ScramText.Escape(credentials.User)},r={ScramText.NewNonce(shard)}"
                + (credentials.IsDelegationToken ? ",tokenauth=true" : "");
            return "n,," + _first;
        }
        return credentials.Secret is not { } secret ? Fail("no valid OAuth token is available")
            : credentials.Mechanism == SaslCredentials.PlainName ? $"\0{credentials.User}\0{secret}"
            : $"n,,\u0001auth=Bearer {secret}\u0001{credentials.Extensions}\u0001";
    }

    private string? OnChallenge(SaslAuthenticateResponse response)
    {
        if (response.ErrorCode != ErrorCode.None)
        {
            return Fail(response.ErrorMessage ?? response.ErrorCode.KafkaName());
        }
        var challenge = Encoding.UTF8.GetString(response.AuthBytes.Span);
        if (_scram is null && challenge.Length > 0)
        {
            return Fail($"the broker has rejected the token: {ErrorText.Short(challenge)}");
        }
        if (_scram is not null && _serverSignature is null)
        {
            return Prove(_scram, challenge);
        }
        if (_scram is not null
            && !CryptographicOperations.FixedTimeEquals(ScramText.Bytes(challenge, "v"), _serverSignature))
        {
            return Fail("the broker could not prove that it knows the user's credential");
        }
        if (response.SessionLifetimeMs > 0)
        {
            RenewAt = _sentAt.PlusMs(response.SessionLifetimeMs / 100 * RenewPercent + 1);
        }
        return null;
    }

    private string? Prove(ScramMechanism scram, string challenge)
    {
        if (ScramText.Value(challenge, "r") is not { } nonce
            || !nonce.StartsWith(ScramText.Value(_first, "r")!, StringComparison.Ordinal)
            || ScramText.Bytes(challenge, "s") is not { } salt
            || ScramText.Value(challenge, "i") is not { } count
            || !int.TryParse(count, CultureInfo.InvariantCulture, out var iterations)
            || iterations is < ScramMechanism.IterationsMin or > IterationsMax)
        {
            return Fail("the broker has sent an invalid SCRAM challenge");
        }
        var salted = credentials.SaltedPassword(scram, salt, shard.KeyRounds(iterations));
        var final = $"c=biws,r={nonce}";
        var messages = $"{_first},{challenge},{final}";
        _serverSignature = scram.Sign(scram.ServerKey(salted), messages);
        return $"{final},p={Convert.ToBase64String(scram.Proof(salted, messages))}";
    }

    private string? Fail(string problem)
    {
        Problem = problem;
        return null;
    }
}
