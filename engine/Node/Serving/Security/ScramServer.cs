using System;
using System.Text;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Node.Serving;

/// <summary>The server's side of one SCRAM login. <see cref="ScramText"/> shows the four messages.</summary>
internal sealed class ScramServer(IShard shard, ScramMechanism scram, ScramUsers users)
{
    private const int MessageMaxLength = 4096;
    private const string Refusal =
        "Authentication failed during authentication due to invalid credentials with SASL mechanism ";

    private const string NoUsersYet = "this node knows no user before it has copied the metadata log. That "
        + "is normal on a new disk; the controllers of a new cluster need testbed format --add-scram";

    private SaslStep? _success;    // the result if the proof is right; null before the first message
    private UserScramCredentialRecord? _credential;
    private string _header = "";    // the client's final message repeats this and the nonce
    private string _nonce = "";
    private string _messages = "";

    public SaslStep Answer(string message) =>
        message.Length > MessageMaxLength ? Fail("the message is too long")
        : _success is null ? Challenge(message)
        : Verify(message);

    private SaslStep Challenge(string message)
    {
        if (message.Split(',', 3) is not ["n" or "y", var field, var first]
            || SaslGrammar.AuthorizationId(field) is not { } actsAs
            || SaslGrammar.ScramFirst(first) is not var (name, nonce))
        {
            return Fail("the first message is malformed");
        }
        var success = SaslStep.Success(name, actsAs);
        if (string.Equals(ScramText.Value(first, "tokenauth"), "true", StringComparison.OrdinalIgnoreCase))
        {
            if (users.Token(name) is not { } token)
            {
                return Fail("the delegation token is unknown or has expired");
            }
            _credential = users.CredentialOf(token, scram);
            success = SaslStep.Success(token.Owner.Split(':', 2)[^1], actsAs == name ? null : actsAs)
                with
                {
                    IsByToken = true,
                    ExpiresMs = token.ExpirationTimestamp,
                    IsRevoked = () => users.Token(name) is null,
                };
        }
        else if ((_credential = users.Find(name, scram)) is null)
        {
            return users.AreUnknown
                ? Fail(NoUsersYet) with { IsTemporary = true }
                : Fail($"the user is unknown, or has no password for {scram.Name}");
        }
        else
        {
            success = success with { IsRevoked = users.WatchDeletion(name, scram) };
        }
        nonce += ScramText.NewNonce(shard);
        var challenge =
            $"r={nonce},s={Convert.ToBase64String(_credential.Salt.Span)},i={_credential.Iterations}";
        var header = Convert.ToBase64String(Encoding.UTF8.GetBytes(message[..^first.Length]));
        (_success, _header, _nonce, _messages) = (success, header, nonce, $"{first},{challenge}");
        return new SaslStep(challenge);
    }

    private SaslStep Verify(string message)
    {
        var end = message.LastIndexOf(",p=", StringComparison.Ordinal);
        if (!SaslGrammar.IsScramFinal(message) || !IsRepeated(message[..end])
            || ScramText.Bytes(message[end..], "p") is not { } proof)
        {
            return Fail("the final message is malformed, or belongs to another login");
        }
        var messages = $"{_messages},{message[..end]}";
        return !scram.IsProof(proof, _credential!.StoredKey.Span, messages)
            ? Fail($"the password of {_credential.Name} is wrong")
            : _success!.User is null ? _success
            : _success with
            {
                Reply = $"v={Convert.ToBase64String(scram.Sign(_credential.ServerKey.Span, messages))}",
            };
    }

    /// <summary>librdkafka before 2.6.1 sends its own nonce twice, so only the end is compared.</summary>
    private bool IsRepeated(string final) =>
        ScramText.Value(final, "c") == _header
        && ScramText.Value(final, "r")?.EndsWith(_nonce, StringComparison.Ordinal) == true;

    private SaslStep Fail(string problem) => SaslStep.Failure(Refusal + scram.Name, problem);
}
