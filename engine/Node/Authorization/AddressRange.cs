using System;
using System.Globalization;
using System.Linq;
using Testbed.Node.Settings;

namespace Testbed.Node.Authorization;

/// <summary>
/// A range of IP addresses in CIDR notation, as the host of an ACL (KIP-1276). As in Kafka, bits after the
/// prefix are ignored, and an IPv6 range has no IPv4 address.
/// </summary>
internal sealed class AddressRange(byte[] network, int prefixBits)
{
    /// <summary>Returns null unless the text is a range such as 10.0.0.0/8 or 2001:db8::/32.</summary>
    public static AddressRange? TryParse(string text)
    {
        if (text.Split('/') is not [var address, { Length: >= 1 and <= 3 } digits]
            || !digits.All(char.IsAsciiDigit))
        {
            return null;
        }
        var bytes = IpSyntax.BytesOf(IpSyntax.Canonical(address));
        var bits = int.Parse(digits, CultureInfo.InvariantCulture);
        var isValid = bytes.Length == (address.Contains(':') ? 16 : 4) && bits <= 8 * bytes.Length;
        return isValid ? new AddressRange(bytes, bits) : null;
    }

    public bool Contains(ReadOnlySpan<byte> address)
    {
        var (whole, rest) = int.DivRem(prefixBits, 8);
        return address.Length == network.Length
            && address.StartsWith(network.AsSpan(0, whole))
            && (rest == 0 || (address[whole] ^ network[whole]) >> (8 - rest) == 0);
    }
}
