using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Formats.Asn1;
using Testbed.Client;

namespace Testbed.Net;

/// <summary>
/// Remembers the authenticators that a node has accepted, so that a recorded login cannot be repeated
/// (RFC 4120, 3.2.3). As in Kafka they are in memory, so logins work without a writable disk. Thread-safe.
/// </summary>
/// <remarks>
/// Only the ciphertext identifies an authenticator, because an attacker can change the bytes around it.
/// <code>
///   [APPLICATION 0]  mechanism, 01 00, AP-REQ
///   AP-REQ           [APPLICATION 14] SEQUENCE { [0] to [3], [4] authenticator }
///   authenticator    SEQUENCE { [0] type, optional [1] version, [2] ciphertext }
/// </code>
/// </remarks>
/// <param name="countMax">Above it the oldest entry is dropped, so that no honest client is refused.</param>
internal sealed class KerberosReplays(int countMax = 250_000)
{
    private const AsnEncodingRules Rules = AsnEncodingRules.BER;

    private readonly HashSet<UInt128> _seen = [];
    private readonly Queue<(UInt128 Hash, long EndMs)> _byAge = new();

    /// <summary>Returns false for a repeated or an unreadable token.</summary>
    /// <param name="token">A client's first message, which the Kerberos library has accepted.</param>
    /// <param name="nowMs">The time of a monotonic clock.</param>
    /// <param name="skewMs">The allowed clock skew. A client's clock may be ahead by that time.</param>
    public bool TryAdd(byte[] token, long nowMs, long skewMs)
    {
        if (CiphertextOf(token) is not { } ciphertext)
        {
            return false;
        }
        var hash = BinaryPrimitives.ReadUInt128BigEndian(Digest.Sha256.Hash(ciphertext));
        lock (_seen)
        {
            while (_byAge.TryPeek(out var oldest) && (oldest.EndMs < nowMs || _byAge.Count > countMax))
            {
                _seen.Remove(_byAge.Dequeue().Hash);
            }
            if (!_seen.Add(hash))
            {
                return false;
            }
            _byAge.Enqueue((hash, nowMs + 2 * skewMs));
            return true;
        }
    }

    private static byte[]? CiphertextOf(byte[] token)
    {
        try
        {
            AsnDecoder.ReadEncodedValue(token, Rules, out var start, out _, out _);
            AsnDecoder.ReadEncodedValue(token.AsSpan(start), Rules, out _, out _, out var mechanismBytes);
            var request = new AsnReader(token.AsMemory(start + mechanismBytes + 2), Rules)
                .ReadSequence(new Asn1Tag(TagClass.Application, 14));
            var authenticator = Field(request.ReadSequence(), 4).ReadSequence();
            return Field(authenticator, 2).ReadOctetString();
        }
        catch (Exception error) when (error is AsnContentException or ArgumentOutOfRangeException)
        {
            return null;
        }
    }

    private static AsnReader Field(AsnReader fields, int number)
    {
        var tag = new Asn1Tag(TagClass.ContextSpecific, number);
        while (!fields.PeekTag().HasSameClassAndValue(tag))
        {
            fields.ReadEncodedValue();
        }
        return fields.ReadSequence(tag);
    }
}
