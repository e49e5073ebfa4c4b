using System;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Text;

namespace Testbed.Testing.Simulation;

/// <summary>Answers a real server's requests for a password: in clear, with MD5, or by RFC 7677.</summary>
internal sealed class PostgresLogin(string user, string password)
{
    private const int Done = 0;
    private const int Clear = 3;
    private const int Md5 = 5;
    private const int Sasl = 10;
    private const int SaslChallenge = 11;
    private const int SaslDone = 12;

    // Salting is slow on purpose, and each run opens many connections.
    private static readonly ConcurrentDictionary<(string Password, string Salt), byte[]> Salted = new();

    private readonly string _first = $"n=,r={Guid.NewGuid():N}";

    /// <summary>Returns null if the request needs no answer.</summary>
    public PostgresMessage? Answer(PostgresMessage request) => request.ReadInt() switch
    {
        Done or SaslDone => null,
        Clear => Password(PostgresMessage.Text(password)),
        Md5 => Password(PostgresMessage.Text(
            "md5" + Hash([.. Bytes(Hash(Bytes(password + user))), .. request.Rest]))),
        Sasl => Password(
        [
            .. PostgresMessage.Text("SCRAM-SHA-256"), .. PostgresMessage.Int($"n,,{_first}".Length),
            .. Bytes($"n,,{_first}"),
        ]),
        SaslChallenge => Password(Bytes(Prove(Encoding.UTF8.GetString(request.Rest)))),
        _ => throw new IOException("PostgreSQL asks for a login other than by password. Change pg_hba.conf."),
    };

    private static PostgresMessage Password(byte[] body) => PostgresMessage.Of(FrontendCode.Password, body);

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    [SuppressMessage("Security", "CA5351", Justification = "The server chooses the method.")]
    private static string Hash(byte[] bytes) => Convert.ToHexStringLower(MD5.HashData(bytes));

    private string Prove(string challenge)
    {
        var parts = challenge.Split(',').ToDictionary(static one => one[0], static one => one[2..]);
        var salted = Salted.GetOrAdd((password, parts['s']), known => Rfc2898DeriveBytes.Pbkdf2(
            known.Password,
            Convert.FromBase64String(known.Salt),
            int.Parse(parts['i'], CultureInfo.InvariantCulture),
            HashAlgorithmName.SHA256,
            SHA256.HashSizeInBytes));
        var key = HMACSHA256.HashData(salted, "Client Key"u8);
        var last = $"c=biws,r={parts['r']}";
        var signature = HMACSHA256.HashData(SHA256.HashData(key), Bytes($"{_first},{challenge},{last}"));
        var proof = key.Zip(signature, static (one, other) => (byte)(one ^ other));
        return $"{last},p={Convert.ToBase64String([.. proof])}";
    }
}
