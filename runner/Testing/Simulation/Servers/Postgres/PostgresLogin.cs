using System;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.IO;
using System.Security.Cryptography;
using System.Text;
using Testbed.Client;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Answers a real server's requests for a password: in clear, with MD5, or by RFC 7677.</summary>
internal sealed class PostgresLogin(string user, string password)
{
    private const int Done = 0;
    private const int Clear = 3;
    private const int Md5 = 5;
    private const int Sasl = 10;
    private const int SaslChallenge = 11;
    private const int SaslDone = 12;

    private static readonly ScramMechanism Scram = ScramMechanism.Sha256;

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
            .. PostgresMessage.Text(Scram.Name), .. PostgresMessage.Int($"n,,{_first}".Length),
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
        var iterations = int.Parse(ScramText.Value(challenge, "i")!, CultureInfo.InvariantCulture);
        var salted = Salted.GetOrAdd(
            (password, ScramText.Value(challenge, "s")!),
            known => Scram.Salt(known.Password, Convert.FromBase64String(known.Salt), iterations));
        var last = $"c=biws,r={ScramText.Value(challenge, "r")}";
        return $"{last},p={Convert.ToBase64String(Scram.Proof(salted, $"{_first},{challenge},{last}"))}";
    }
}
