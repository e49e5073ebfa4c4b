using System;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Text;

namespace Testbed.Testing.Processes.Relays;

/// <summary>
/// Translates the first login of a user of caching_sha2_password. A server with TLS expects the password as
/// it is. A client without TLS asks for a public key instead, and sends the password mixed with a salt.
/// </summary>
internal sealed class MySqlPassword(byte[] salt)
{
    private const int SaltBytes = 20;

    private static readonly Lazy<RSA> Key = new(static () => RSA.Create(2_048));

    public static bool IsAskedFor(MySqlPacket fromServer) => fromServer.Payload is [1, 4];

    public static bool AsksForKey(MySqlPacket fromClient) => fromClient.Payload is [2];

    public static byte[] KeyMessage() =>
        [1, .. Encoding.ASCII.GetBytes($"{Key.Value.ExportSubjectPublicKeyInfoPem()}\n")];

    /// <summary>A change of the plugin brings a new salt after the plugin's name.</summary>
    public MySqlPassword After(MySqlPacket fromServer) => fromServer.Payload is [0xfe, .. var rest]
        ? new([.. rest.SkipWhile(static it => it != 0).Skip(1).Take(SaltBytes)])
        : this;

    /// <exception cref="IOException">The client has not used the relay's key.</exception>
    public byte[] Decrypt(byte[] encrypted)
    {
        try
        {
            var mixed = Key.Value.Decrypt(encrypted, RSAEncryptionPadding.OaepSHA1);
            return [.. mixed.Select((it, index) => (byte)(it ^ salt[index % salt.Length]))];
        }
        catch (CryptographicException error)
        {
            throw new IOException("The password cannot be read.", error);
        }
    }
}
