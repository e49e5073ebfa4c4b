using System;
using System.Security.Cryptography;
using Testbed.Compression;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Computes the hashes that represent record keys in an <see cref="OffsetMap"/>: SHA-256 of a secret salt and
/// the key, truncated to 128 bits.
/// </summary>
/// <remarks>
/// If two keys collided, compaction would treat them as one key and lose the older value. Clients choose the
/// keys, so each compaction uses a new random salt. A client can therefore neither construct collisions nor
/// overload one region of the map. The salt has no other effect on which records are kept.
/// </remarks>
public sealed class KeyHash(IBuffers buffers, Prng random)
{
    public const int SizeBytes = 16;
    private const int SaltBytes = 16;

    private readonly byte[] _salt = SaltFrom(random);
    private readonly ByteBuffer _salted = new(buffers);    // the salt followed by the key

    /// <summary>Writes the key's hash to the first <see cref="SizeBytes"/> bytes.</summary>
    public void Of(ReadOnlySpan<byte> key, Span<byte> hash)
    {
        _salted.Clear();
        _salted.Append(_salt);
        _salted.Append(key);
        Span<byte> whole = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(_salted.Written, whole);
        whole[..SizeBytes].CopyTo(hash);
    }

    /// <summary>Releases the buffer. This instance can be used again.</summary>
    public void Release() => _salted.Release();

    private static byte[] SaltFrom(Prng random)
    {
        var salt = new byte[SaltBytes];
        random.Fill(salt);
        return salt;
    }
}
