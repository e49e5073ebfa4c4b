using System;
using System.Net.Security;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Testbed.Net;

/// <summary>Makes OpenSSL tell a client that its certificate is rejected.</summary>
/// <remarks>
/// SslStream checks a client's certificate only after the handshake, and then sends no alert. With TLS 1.3
/// nobody else can send one, because alerts are encrypted. This class therefore adds an earlier check to the
/// stream's OpenSSL connection, which it finds in a private field. The added check can only reject. If the
/// field or OpenSSL 3 is missing, the later check still rejects, and the client gets a less clear error.
/// </remarks>
internal static unsafe partial class CertificateAlerts
{
    private const string Ssl = "libssl.so.3";
    private const string Crypto = "libcrypto.so.3";
    private const int VerifyPeer = 1;
    private const int FailWithoutCertificate = 2;

    // OpenSSL turns these into the alerts certificate_expired, unknown_ca and bad_certificate.
    private const int HasExpired = 10;
    private const int UnknownIssuer = 20;
    private const int Rejected = 28;

    private static readonly FieldInfo? Context =
        OperatingSystem.IsLinux() && SafeEvpPKeyHandle.OpenSslVersion >> 28 == 3
            && NativeLibrary.TryLoad(Ssl, out _) && NativeLibrary.TryLoad(Crypto, out _)
            ? typeof(SslStream).GetField("_securityContext", BindingFlags.Instance | BindingFlags.NonPublic)
            : null;

    [ThreadStatic]
    private static TlsPeer? _current;    // whose handshake this thread is running

    /// <summary>Runs a step of a handshake. The step must not leave this thread.</summary>
    public static void During(SslStream stream, TlsPeer peer, Action step)
    {
        // The stream has no connection before the ClientHello, and the certificate comes in a later step.
        if (OperatingSystem.IsLinux() && peer.EarlyCheck is not null
            && Context?.GetValue(stream) is SafeHandle { IsClosed: false, IsInvalid: false } handle
            && handle.GetType().Name == "SafeSslHandle")
        {
            SetVerify(handle, VerifyPeer | (peer.NeedsCertificate ? FailWithoutCertificate : 0), &Verify);
        }
        _current = peer;
        try
        {
            step();
        }
        finally
        {
            _current = null;
        }
    }

    /// <summary>OpenSSL calls this several times for one chain. The first call decides.</summary>
    [SupportedOSPlatform("linux")]
    [UnmanagedCallersOnly]
    private static int Verify(int verdictOfOpenSsl, nint store)
    {
        if (_current is not { EarlyCheck: { } check } peer)
        {
            return 1;
        }
        peer.EarlyCheck = null;
        var sent = new X509Certificate2Collection();
        try
        {
            // The list of untrusted certificates begins with the client's own.
            var list = Untrusted(store);
            for (var index = 0; index < Count(list); index++)
            {
                sent.Add(new X509Certificate2(At(list, index)));
            }
            if (sent.Count == 0 || check(sent) is not { } flaws)
            {
                return 1;
            }
            peer.IsAlerted = true;
            SetError(store, flaws.HasFlag(X509ChainStatusFlags.NotTimeValid) ? HasExpired
                : (flaws & TlsSettings.WithoutRoot) != X509ChainStatusFlags.NoError ? UnknownIssuer
                : Rejected);
            return 0;
        }
        catch (Exception)
        {
            return 1;    // an exception would end the process here; the later check decides
        }
        finally
        {
            foreach (var certificate in sent)
            {
                certificate.Dispose();
            }
        }
    }

    [SupportedOSPlatform("linux")]
    [LibraryImport(Ssl, EntryPoint = "SSL_set_verify")]
    private static partial void SetVerify(
        SafeHandle ssl, int mode, delegate* unmanaged<int, nint, int> verify);

    [SupportedOSPlatform("linux")]
    [LibraryImport(Crypto, EntryPoint = "X509_STORE_CTX_get0_untrusted")]
    private static partial nint Untrusted(nint store);

    [SupportedOSPlatform("linux")]
    [LibraryImport(Crypto, EntryPoint = "X509_STORE_CTX_set_error")]
    private static partial void SetError(nint store, int error);

    [SupportedOSPlatform("linux")]
    [LibraryImport(Crypto, EntryPoint = "OPENSSL_sk_num")]
    private static partial int Count(nint list);

    [SupportedOSPlatform("linux")]
    [LibraryImport(Crypto, EntryPoint = "OPENSSL_sk_value")]
    private static partial nint At(nint list, int index);
}
