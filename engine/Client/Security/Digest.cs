using System;
using Org.BouncyCastle.Crypto;
using Org.BouncyCastle.Crypto.Digests;
using Org.BouncyCastle.Crypto.Generators;
using Org.BouncyCastle.Crypto.Macs;
using Org.BouncyCastle.Crypto.Parameters;

namespace Testbed.Client;

/// <summary>
/// A hash algorithm, with the functions that are built on it. On Linux the algorithms of .NET abort the
/// process if the system lacks OpenSSL, as slim container images do. These are managed code.
/// </summary>
internal sealed class Digest
{
    private const int BitsPerByte = 8;

    private readonly Func<IDigest> _create;

    private Digest(Func<IDigest> create) => _create = create;

    /// <summary>Only for formats that demand it, because MD5 has known collisions.</summary>
    public static Digest Md5 { get; } = new(static () => new MD5Digest());

    public static Digest Sha256 { get; } = new(static () => new Sha256Digest());

    public static Digest Sha512 { get; } = new(static () => new Sha512Digest());

    public byte[] Hash(ReadOnlySpan<byte> bytes)
    {
        var digest = _create();
        var hash = new byte[digest.GetDigestSize()];
        digest.BlockUpdate(bytes);
        digest.DoFinal(hash);
        return hash;
    }

    /// <summary>Returns the HMAC of RFC 2104.</summary>
    public byte[] Hmac(ReadOnlySpan<byte> key, ReadOnlySpan<byte> bytes)
    {
        var hmac = new HMac(_create());
        var signature = new byte[hmac.GetMacSize()];
        hmac.Init(new KeyParameter(key));
        hmac.BlockUpdate(bytes);
        hmac.DoFinal(signature);
        return signature;
    }

    /// <summary>Returns the key of RFC 8018, section 5.2, with the size of a hash.</summary>
    public byte[] Pbkdf2(ReadOnlySpan<byte> password, ReadOnlySpan<byte> salt, int iterations)
    {
        var digest = _create();
        var generator = new Pkcs5S2ParametersGenerator(digest);
        generator.Init(password, salt, iterations);
        var key = generator.GenerateDerivedMacParameters(digest.GetDigestSize() * BitsPerByte);
        return ((KeyParameter)key).GetKey();
    }
}
