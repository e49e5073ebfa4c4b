using System;
using System.Security.Cryptography;
using System.Text;

namespace Testbed.Client;

/// <summary>The functions of SCRAM with one hash algorithm (RFC 5802, section 3).</summary>
public sealed class ScramMechanism
{
    /// <summary>Kafka's default and lowest iteration count.</summary>
    public const int IterationsMin = 4096;

    public const int IterationsMax = 16384;

    private ScramMechanism(sbyte id, string name) => (Id, Name) = (id, name);

    public static ScramMechanism Sha256 { get; } = new(1, "SCRAM-SHA-256");

    public static ScramMechanism Sha512 { get; } = new(2, "SCRAM-SHA-512");

    /// <summary>The mechanism's number in requests and metadata records.</summary>
    public sbyte Id { get; }

    public string Name { get; }

    private Digest Algorithm => Id == 1 ? Digest.Sha256 : Digest.Sha512;

    public static ScramMechanism? Find(sbyte id) =>
        id == Sha256.Id ? Sha256 : id == Sha512.Id ? Sha512 : null;

    public static ScramMechanism? Find(string name) =>
        name == Sha256.Name ? Sha256 : name == Sha512.Name ? Sha512 : null;

    /// <summary>Returns SaltedPassword, from which the keys are derived.</summary>
    public byte[] Salt(string password, ReadOnlySpan<byte> salt, int iterations) =>
        Algorithm.Pbkdf2(Encoding.UTF8.GetBytes(password), salt, iterations);

    /// <summary>Returns StoredKey, with which the server verifies the client's proof.</summary>
    public byte[] StoredKey(ReadOnlySpan<byte> saltedPassword) => Hash(Sign(saltedPassword, "Client Key"));

    /// <summary>Returns ServerKey, with which the server proves that it knows the user.</summary>
    public byte[] ServerKey(ReadOnlySpan<byte> saltedPassword) => Sign(saltedPassword, "Server Key");

    /// <summary>Returns ClientProof for the messages exchanged so far (AuthMessage).</summary>
    public byte[] Proof(ReadOnlySpan<byte> saltedPassword, string messages) =>
        Xor(Sign(StoredKey(saltedPassword), messages), Sign(saltedPassword, "Client Key"));

    public bool IsProof(ReadOnlySpan<byte> proof, ReadOnlySpan<byte> storedKey, string messages)
    {
        var signature = Sign(storedKey, messages);
        return proof.Length == signature.Length
            && CryptographicOperations.FixedTimeEquals(Hash(Xor(signature, proof)), storedKey);
    }

    public byte[] Sign(ReadOnlySpan<byte> key, string text) =>
        Algorithm.Hmac(key, Encoding.UTF8.GetBytes(text));

    private byte[] Hash(byte[] bytes) => Algorithm.Hash(bytes);

    private static byte[] Xor(byte[] into, ReadOnlySpan<byte> other)
    {
        for (var i = 0; i < into.Length; i++)
        {
            into[i] ^= other[i];
        }
        return into;
    }
}
