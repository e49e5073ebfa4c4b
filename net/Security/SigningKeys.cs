using System;
using System.Collections.Generic;
using System.Linq;
using System.Security.Cryptography;
using Microsoft.IdentityModel.Tokens;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Testbed.Net;

/// <summary>The public keys of an OAuth provider's key set (RFC 7517) that may sign tokens.</summary>
internal sealed class SigningKeys
{
    public const string Kinds = "RSA keys of at least 2048 bits, EC keys or EdDSA keys";

    private const int RsaBitsMin = 2_048;    // RFC 7518, section 3.3

    private readonly List<SecurityKey> _keys;
    private readonly List<byte[]> _edwardsKeys;

    private SigningKeys(JsonWebKeySet set)
    {
        set.Keys.Where(static it => !IsForSigning(it)).ToList().ForEach(it => set.Keys.Remove(it));
        _keys = [.. set.GetSigningKeys().Where(static it => it switch
        {
            RsaSecurityKey or X509SecurityKey { PublicKey: RSA } => it.KeySize >= RsaBitsMin,
            _ => it is AsymmetricSecurityKey,
        })];
        _edwardsKeys = [.. set.Keys.Where(static it => it is { Kty: "OKP", Crv: "Ed25519" or "Ed448" })
            .Select(static it => Base64UrlEncoder.DecodeBytes(it.X))];
    }

    /// <summary>Returns null unless the text is a key set with a usable key.</summary>
    public static SigningKeys? Parse(string json)
    {
        try
        {
            var keys = new SigningKeys(new JsonWebKeySet(json));
            return keys._keys.Count + keys._edwardsKeys.Count > 0 ? keys : null;
        }
        catch (Exception error) when (error is ArgumentException or FormatException or CryptographicException)
        {
            return null;
        }
    }

    public bool HaveSigned(BearerToken token) => token.Signature.Length > 0 && token.Algorithm switch
    {
        "EdDSA" or "Ed25519" or "Ed448" => _edwardsKeys.Exists(key => HasSigned(key, token)),
        ['R' or 'P' or 'E', 'S', .. "256" or "384" or "512"] => _keys.Exists(key => HasSigned(key, token)),
        _ => false,
    };

    private static bool IsForSigning(JsonWebKey key) =>
        key.Use?.ToLowerInvariant() is null or "" or "sig"
        && (key.KeyOps.Count == 0 || key.KeyOps.Contains("verify"))
        && key.Alg?.Split('-') is not (["RSA", "OAEP", ..] or ["RSA1_5"] or ["ECDH", ..]);

    private static bool HasSigned(
        byte[] key, BearerToken token) => (key.Length, token.Signature.Length) switch
    {
        (32, 64) => Ed25519.Verify(token.Signature, 0, key, 0, token.Signed, 0, token.Signed.Length),
        (57, 114) => Ed448.Verify(token.Signature, 0, key, 0, [], token.Signed, 0, token.Signed.Length),
        _ => false,
    };

    private static bool HasSigned(SecurityKey key, BearerToken token)
    {
        var factory = key.CryptoProviderFactory;
        SignatureProvider? verifier = null;
        try
        {
            return factory.IsSupportedAlgorithm(token.Algorithm, key)
                && (verifier = factory.CreateForVerifying(key, token.Algorithm))
                    .Verify(token.Signed, token.Signature);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException
            or NotSupportedException or InvalidOperationException)
        {
            return false;    // the key does not fit the algorithm that the peer has named
        }
        finally
        {
            if (verifier is not null)
            {
                factory.ReleaseSignatureProvider(verifier);
            }
        }
    }
}
