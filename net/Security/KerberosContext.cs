using System;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Testbed.Client;

namespace Testbed.Net;

/// <summary>A security context of GSSAPI. The finalizer frees the context of an abandoned login.</summary>
[SupportedOSPlatform("linux")]
internal sealed unsafe class KerberosContext : SafeHandle, IKerberosContext
{
    public KerberosContext()
        : base(0, ownsHandle: true)
    {
    }

    public KerberosContext(nint context)
        : this() => SetHandle(context);

    public override bool IsInvalid => handle == 0;

    public byte[]? Wrap(ReadOnlySpan<byte> message)
    {
        fixed (byte* start = message)
        {
            var major = KerberosCalls.Wrap(out _, this, 0, 0, new(start, message.Length), 0, out var output);
            var bytes = output.Take();
            return major == 0 ? bytes : null;
        }
    }

    public byte[]? Unwrap(ReadOnlySpan<byte> message)
    {
        fixed (byte* start = message)
        {
            var major = KerberosCalls.Unwrap(out _, this, new(start, message.Length), out var output, 0, 0);
            var bytes = output.Take();
            return major == 0 ? bytes : null;
        }
    }

    protected override bool ReleaseHandle() => KerberosCalls.DeleteContext(out _, ref handle, 0) == 0;
}
