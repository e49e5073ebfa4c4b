using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Text;
using Testbed.Client;
using static Testbed.Net.KerberosCalls;

namespace Testbed.Net;

/// <summary>
/// One use of the Kerberos library by one thread. Each method may block, and throws a
/// <see cref="KerberosException"/> after a failure. Disposing frees all native objects except contexts.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed unsafe class KerberosLibrary : IDisposable
{
    private const int ToInitiate = 1, ToAccept = 2;
    private const uint Integrity = 32;
    private const int TicketWords = 32;    // krb5_creds has 15

    private readonly Stack<Action> _releases = new();
    private readonly nint _library;

    public KerberosLibrary()
    {
        Check(OpenLibrary(out _library));
        _releases.Push(() => CloseLibrary(_library));
    }

    /// <summary>The default realm of krb5.conf; empty if it has none.</summary>
    public string Realm => DefaultRealm(_library, out var realm) == 0 ? realm! : "";

    /// <summary>Returns a value of the section libdefaults in krb5.conf, or null.</summary>
    public string? Default(string name)
    {
        Check(OpenConfig(_library, out var config));
        _releases.Push(() => CloseConfig(config));
        Check((int)ReadConfig(config, "libdefaults", name, 0, 0, out var value));
        return value;
    }

    /// <summary>Replaces the cache's tickets with a new one from the KDC. A failure keeps them.</summary>
    public void FillCache(string cacheName, string principalName, string keytabName)
    {
        Check(ParsePrincipal(_library, principalName, out var principal));
        _releases.Push(() => FreePrincipal(_library, principal));
        Check(OpenKeytab(_library, keytabName, out var keytab));
        _releases.Push(() => CloseKeytab(_library, keytab));
        Check(OpenCache(_library, cacheName, out var cache));
        _releases.Push(() => CloseCache(_library, cache));
        Check(NewOptions(_library, out var options));
        _releases.Push(() => FreeOptions(_library, options));
        Check(SetCache(_library, options, cache));
        var ticket = stackalloc long[TicketWords];
        Check(LogIn(_library, ticket, principal, keytab, 0, 0, options));
        FreeTicket(_library, ticket);
    }

    public void RemoveCache(string name)
    {
        Check(OpenCache(_library, name, out var cache));
        DestroyCache(_library, cache);
    }

    /// <summary>Opens a ticket cache. Null stands for the default principal or the default cache.</summary>
    public (nint Credential, long LeftMs) Tickets(string? principal, string? cache) =>
        Credential(principal, ToInitiate, ("ccache", cache));

    /// <summary>Opens the keys of one principal, so that tickets for other services are refused.</summary>
    public nint Keys(string principal, string keytab, bool usesReplayCache = true) =>
        Credential(principal, ToAccept, ("keytab", keytab), ("rcache", usesReplayCache ? null : "none:"))
            .Credential;

    /// <summary>Returns the first message for SERVICE@HOST. Only a new ticket needs the KDC.</summary>
    public KerberosResult Present(nint tickets, string service)
    {
        var (target, handle) = (Name(service, "GSS_C_NT_HOSTBASED_SERVICE"), (nint)0);
        var major = Initiate(
            out var minor, tickets, ref handle, target, Constant("gss_mech_krb5"), Integrity, 0, 0, 0, 0,
            out var output, 0, 0);
        var result = new KerberosResult(new KerberosContext(handle), output.Take());
        KerberosException.ThrowIfFailed(major, minor);
        return result;
    }

    /// <summary>Checks a client's first message. The result has the whole principal as its user.</summary>
    public KerberosResult Verify(nint keys, byte[] token)
    {
        fixed (byte* start = token)
        {
            nint handle = 0;
            var major = Accept(
                out var minor, ref handle, keys, new(start, token.Length), 0, out var client, 0,
                out var output, 0, out var leftSeconds, 0);
            _releases.Push(() => ReleaseName(out _, ref client));
            var result = new KerberosResult(new KerberosContext(handle), output.Take());
            KerberosException.ThrowIfFailed(major, minor);
            KerberosException.ThrowIfFailed(DisplayName(out minor, client, out var name, 0), minor);
            return result with { User = Encoding.UTF8.GetString(name.Take()), LeftMs = 1_000L * leftSeconds };
        }
    }

    public void Dispose()
    {
        while (_releases.TryPop(out var release))
        {
            release();
        }
    }

    private (nint Credential, long LeftMs) Credential(
        string? principal, int usage, params ReadOnlySpan<(string Kind, string? Name)> stores)
    {
        var name = principal is null ? 0 : Name(principal, "GSS_KRB5_NT_PRINCIPAL_NAME");
        var pairs = stackalloc nint[2 * stores.Length];
        var count = 0u;
        foreach (var store in stores)
        {
            if (store.Name is not null)
            {
                (pairs[2 * count], pairs[2 * count + 1]) = (Text(store.Kind), Text(store.Name));
                count++;
            }
        }
        var major = Acquire(
            out var minor, name, uint.MaxValue, Constant("gss_mech_set_krb5"), usage,
            new GssStore(count, (nint)pairs), out var credential, 0, out var seconds);
        KerberosException.ThrowIfFailed(major, minor);
        _releases.Push(() => ReleaseCredential(out _, ref credential));
        return (credential, seconds * 1_000L);
    }

    private nint Name(string text, string type)
    {
        var buffer = new GssBuffer((byte*)Text(text), Encoding.UTF8.GetByteCount(text));
        var major = ImportName(out var minor, buffer, Constant(type), out var name);
        KerberosException.ThrowIfFailed(major, minor);
        _releases.Push(() => ReleaseName(out _, ref name));
        return name;
    }

    private nint Text(string? text)
    {
        var bytes = Marshal.StringToCoTaskMemUTF8(text);
        _releases.Push(() => Marshal.FreeCoTaskMem(bytes));
        return bytes;
    }

    private void Check(int code)
    {
        if (code != 0)
        {
            var message = ErrorMessage(_library, code);
            var words = Marshal.PtrToStringUTF8(message)!;
            FreeErrorMessage(_library, message);
            throw new KerberosException(code, words);
        }
    }
}
