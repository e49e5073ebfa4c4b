using System;
using System.Net.Security;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Cryptography;

namespace Testbed.Net;

/// <summary>Makes OpenSSL tell a client that it needs a certificate.</summary>
/// <remarks>
/// SslStream notices a missing certificate only after the handshake, and then sends no alert. With TLS 1.3
/// nobody else can send one, because alerts are encrypted. This class therefore lets the stream's OpenSSL
/// connection, which it finds in a private field, demand the certificate. If the field or OpenSSL 3 is
/// missing, the later check still rejects, and the client gets a less clear error.
/// </remarks>
internal static partial class CertificateAlerts
{
    private const string Ssl = "libssl.so.3";
    private const int VerifyPeer = 1;
    private const int FailWithoutCertificate = 2;

    private static readonly FieldInfo? Context =
        OperatingSystem.IsLinux() && SafeEvpPKeyHandle.OpenSslVersion >> 28 == 3
            && NativeLibrary.TryLoad(Ssl, out _)
            ? typeof(SslStream).GetField("_securityContext", BindingFlags.Instance | BindingFlags.NonPublic)
            : null;

    /// <summary>Call this before each step of a handshake.</summary>
    public static void Prepare(SslStream stream, TlsPeer peer)
    {
        // The stream has no connection before the ClientHello, and the certificate comes in a later step.
        if (OperatingSystem.IsLinux() && peer.NeedsCertificate
            && Context?.GetValue(stream) is SafeHandle { IsClosed: false, IsInvalid: false } handle
            && handle.GetType().Name == "SafeSslHandle")
        {
            SetVerify(handle, VerifyPeer | FailWithoutCertificate, callback: 0);
        }
    }

    [SupportedOSPlatform("linux")]
    [LibraryImport(Ssl, EntryPoint = "SSL_set_verify")]
    private static partial void SetVerify(SafeHandle ssl, int mode, nint callback);
}
