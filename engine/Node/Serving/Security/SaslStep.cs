using System;
using Testbed.Foundation;
using Testbed.Node.Settings;

namespace Testbed.Node.Serving;

/// <summary>A mechanism's answer to one message: a challenge, a success or a failure.</summary>
/// <param name="Reply">
/// The text for the client. After a failure it does not tell whether the user exists.
/// </param>
internal sealed record SaslStep(string Reply)
{
    /// <summary>The authenticated user; null unless the login has succeeded.</summary>
    public string? User { get; private init; }

    /// <summary>Why the login has failed, for the node's log; otherwise null.</summary>
    public string? Problem { get; private init; }

    /// <summary>A binary challenge, which replaces the reply.</summary>
    public byte[]? Token { get; init; }

    /// <summary>Set if the answer is not known yet.</summary>
    public EngineOp<SaslStep>? Later { get; init; }

    /// <summary>True if the failure only closes the connection, so that the client tries again.</summary>
    public bool IsTemporary { get; init; }

    public bool IsByToken { get; init; }

    /// <summary>When the credential expires, in Unix milliseconds; null if it does not.</summary>
    public long? ExpiresMs { get; init; }

    /// <summary>Tells whether the credential has been deleted since; null if it cannot be.</summary>
    public Func<bool>? IsRevoked { get; init; }

    /// <summary>Fails if the client asks to act as another user, which Kafka does not allow either.</summary>
    public static SaslStep Success(string user, string? actsAs) =>
        ListenerSecurity.UserProblem(user) is { } problem
            ? Failure($"Authentication failed: {problem}", problem)
        : string.IsNullOrEmpty(actsAs) || actsAs == user
            ? new("") { User = user }
            : Failure(
                "Authentication failed: the authorization id differs from the user",
                $"{user} asked to act as another user");

    public static SaslStep Failure(string reply, string problem) => new(reply) { Problem = problem };
}
