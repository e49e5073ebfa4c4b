using System;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Testbed.Net;

/// <summary>
/// The functions of MIT Kerberos (RFC 2744). NegotiateAuthentication calls the same library, but takes no
/// keytab, and reports clock skew, a wrong principal and an old key all as GenericFailure.
/// </summary>
[SupportedOSPlatform("linux")]
internal static unsafe partial class KerberosCalls
{
    public const string Gss = "libgssapi_krb5.so.2";
    private const string Krb5 = "libkrb5.so.3";
    private const StringMarshalling Utf8 = StringMarshalling.Utf8;

    /// <summary>Returns the object identifier that the library exports under this name.</summary>
    public static nint Constant(string name) =>
        *(nint*)NativeLibrary.GetExport(NativeLibrary.Load(Gss), name);

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = Utf8)]
    public static partial int SetVariable(string name, string value, int overwrites);

    [LibraryImport("libc", EntryPoint = "memfd_create", StringMarshalling = Utf8)]
    public static partial int CreateMemoryFile(string name, uint flags);

    [LibraryImport(Gss, EntryPoint = "gss_import_name")]
    public static partial uint ImportName(out int minor, in GssBuffer text, nint type, out nint name);

    [LibraryImport(Gss, EntryPoint = "gss_display_name")]
    public static partial uint DisplayName(out int minor, nint name, out GssBuffer text, nint type);

    [LibraryImport(Gss, EntryPoint = "gss_release_name")]
    public static partial void ReleaseName(out int minor, ref nint name);

    [LibraryImport(Gss, EntryPoint = "gss_acquire_cred_from")]
    public static partial uint Acquire(
        out int minor, nint name, uint seconds, nint mechanisms, int usage, in GssStore store,
        out nint credential, nint actualMechanisms, out uint leftSeconds);

    [LibraryImport(Gss, EntryPoint = "gss_release_cred")]
    public static partial void ReleaseCredential(out int minor, ref nint credential);

    [LibraryImport(Gss, EntryPoint = "gss_init_sec_context")]
    public static partial uint Initiate(
        out int minor, nint credential, ref nint context, nint target, nint mechanism, uint flags,
        uint seconds, nint bindings, nint input, nint actualMechanism, out GssBuffer output,
        nint actualFlags, nint leftSeconds);

    [LibraryImport(Gss, EntryPoint = "gss_accept_sec_context")]
    public static partial uint Accept(
        out int minor, ref nint context, nint credential, in GssBuffer input, nint bindings, out nint client,
        nint mechanism, out GssBuffer output, nint flags, out uint leftSeconds, nint delegated);

    [LibraryImport(Gss, EntryPoint = "gss_delete_sec_context")]
    public static partial uint DeleteContext(out int minor, ref nint context, nint output);

    [LibraryImport(Gss, EntryPoint = "gss_wrap")]
    public static partial uint Wrap(
        out int minor, KerberosContext context, int encrypts, uint quality, in GssBuffer input,
        nint isEncrypted, out GssBuffer output);

    [LibraryImport(Gss, EntryPoint = "gss_unwrap")]
    public static partial uint Unwrap(
        out int minor, KerberosContext context, in GssBuffer input, out GssBuffer output, nint isEncrypted,
        nint quality);

    [LibraryImport(Gss, EntryPoint = "gss_display_status")]
    public static partial void DisplayStatus(
        out int minor, int status, int kind, nint mechanism, ref uint position, out GssBuffer text);

    [LibraryImport(Gss, EntryPoint = "gss_release_buffer")]
    public static partial void ReleaseBuffer(out int minor, ref GssBuffer buffer);

    [LibraryImport(Krb5, EntryPoint = "krb5_init_context")]
    public static partial int OpenLibrary(out nint library);

    [LibraryImport(Krb5, EntryPoint = "krb5_free_context")]
    public static partial void CloseLibrary(nint library);

    [LibraryImport(Krb5, EntryPoint = "krb5_get_error_message")]
    public static partial nint ErrorMessage(nint library, int code);

    [LibraryImport(Krb5, EntryPoint = "krb5_free_error_message")]
    public static partial void FreeErrorMessage(nint library, nint message);

    [LibraryImport(Krb5, EntryPoint = "krb5_get_default_realm", StringMarshalling = Utf8)]
    public static partial int DefaultRealm(nint library, out string? realm);

    [LibraryImport(Krb5, EntryPoint = "krb5_get_profile")]
    public static partial int OpenConfig(nint library, out nint config);

    [LibraryImport(Krb5, EntryPoint = "profile_get_string", StringMarshalling = Utf8)]
    public static partial nint ReadConfig(
        nint config, string section, string name, nint subname, nint fallback, out string? value);

    [LibraryImport(Krb5, EntryPoint = "profile_release")]
    public static partial void CloseConfig(nint config);

    [LibraryImport(Krb5, EntryPoint = "krb5_parse_name", StringMarshalling = Utf8)]
    public static partial int ParsePrincipal(nint library, string name, out nint principal);

    [LibraryImport(Krb5, EntryPoint = "krb5_free_principal")]
    public static partial void FreePrincipal(nint library, nint principal);

    [LibraryImport(Krb5, EntryPoint = "krb5_kt_resolve", StringMarshalling = Utf8)]
    public static partial int OpenKeytab(nint library, string name, out nint keytab);

    [LibraryImport(Krb5, EntryPoint = "krb5_kt_close")]
    public static partial void CloseKeytab(nint library, nint keytab);

    [LibraryImport(Krb5, EntryPoint = "krb5_cc_resolve", StringMarshalling = Utf8)]
    public static partial int OpenCache(nint library, string name, out nint cache);

    [LibraryImport(Krb5, EntryPoint = "krb5_cc_close")]
    public static partial void CloseCache(nint library, nint cache);

    [LibraryImport(Krb5, EntryPoint = "krb5_cc_destroy")]
    public static partial void DestroyCache(nint library, nint cache);

    [LibraryImport(Krb5, EntryPoint = "krb5_get_init_creds_opt_alloc")]
    public static partial int NewOptions(nint library, out nint options);

    [LibraryImport(Krb5, EntryPoint = "krb5_get_init_creds_opt_free")]
    public static partial void FreeOptions(nint library, nint options);

    [LibraryImport(Krb5, EntryPoint = "krb5_get_init_creds_opt_set_out_ccache")]
    public static partial int SetCache(nint library, nint options, nint cache);

    [LibraryImport(Krb5, EntryPoint = "krb5_get_init_creds_keytab")]
    public static partial int LogIn(
        nint library, long* ticket, nint principal, nint keytab, int start, nint service, nint options);

    [LibraryImport(Krb5, EntryPoint = "krb5_free_cred_contents")]
    public static partial void FreeTicket(nint library, long* ticket);
}

/// <summary>The structure gss_buffer_desc.</summary>
[StructLayout(LayoutKind.Sequential)]
[SupportedOSPlatform("linux")]
internal unsafe struct GssBuffer(byte* start, int length)
{
    private readonly nint _length = length;
    private readonly byte* _start = start;

    /// <summary>Copies the bytes that the library has returned, and frees them.</summary>
    public byte[] Take()
    {
        var bytes = new ReadOnlySpan<byte>(_start, (int)_length).ToArray();
        KerberosCalls.ReleaseBuffer(out _, ref this);
        return bytes;
    }
}

/// <summary>The structure gss_key_value_set_desc, which names a keytab or a ticket cache.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct GssStore(uint Count, nint Pairs);
