using System;

namespace Testbed.Net;

/// <summary>The check of the peer's certificate during one handshake, and its result.</summary>
internal sealed class TlsPeer
{
    public const string NoCertificate = "the client has no certificate, but ssl.client.auth=required";

    /// <summary>True if the server demands a required certificate itself, after the handshake.</summary>
    public bool MayBeAnonymous { get; init; }

    public bool NeedsCertificate { get; set; }

    /// <summary>True if the handshake's output has an alert about <see cref="Problem"/>.</summary>
    public bool IsAlerted { get; set; }

    /// <summary>The user name of a client; null without a certificate.</summary>
    public string? Name { get; set; }

    /// <summary>Why the certificate is rejected; otherwise null.</summary>
    public string? Problem { get; set; }

    /// <summary>
    /// Describes an error that has come before the first decrypted byte. With TLS 1.3, a client learns only
    /// after its handshake that its certificate is rejected.
    /// </summary>
    public static string Explain(Exception error, bool isAfterHandshake)
    {
        var cause = error.GetBaseException().Message;
        if (isAfterHandshake)
        {
            return $"the peer has ended the TLS handshake, probably over this side's certificate: {cause}";
        }
        return cause.Contains("did not return a certificate", StringComparison.Ordinal)
            ? NoCertificate
            : $"the TLS handshake has failed: {cause}";
    }
}
