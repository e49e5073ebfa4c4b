using System;
using System.Security.Cryptography;

namespace Testbed.Node.Controller;

/// <summary>
/// Derives the keys that a SCRAM server stores from a salted password (RFC 5802, section 3).
/// </summary>
public static class ScramKeys
{
    private const sbyte Sha256 = 1;
    private const sbyte Sha512 = 2;

    public static bool IsKnown(sbyte mechanism) => mechanism is Sha256 or Sha512;

    /// <summary>
    /// Returns StoredKey, H(HMAC(SaltedPassword, "Client Key")), which verifies the client's proof.
    /// </summary>
    public static byte[] Stored(sbyte mechanism, ReadOnlySpan<byte> saltedPassword) =>
        mechanism == Sha256
            ? SHA256.HashData(HMACSHA256.HashData(saltedPassword, "Client Key"u8))
            : SHA512.HashData(HMACSHA512.HashData(saltedPassword, "Client Key"u8));

    /// <summary>
    /// Returns ServerKey, HMAC(SaltedPassword, "Server Key"), which authenticates the server.
    /// </summary>
    public static byte[] Server(sbyte mechanism, ReadOnlySpan<byte> saltedPassword) =>
        mechanism == Sha256
            ? HMACSHA256.HashData(saltedPassword, "Server Key"u8)
            : HMACSHA512.HashData(saltedPassword, "Server Key"u8);
}
