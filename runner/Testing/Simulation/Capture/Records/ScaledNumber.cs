using System.Globalization;
using System.Numerics;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>A decimal number of any size, like Java's BigDecimal.</summary>
internal sealed record ScaledNumber(BigInteger Unscaled, int Scale)
{
    public byte[] Bytes => Unscaled.ToByteArray(isBigEndian: true);

    /// <summary>Pads the fraction with zeros to at least this number of digits.</summary>
    public static ScaledNumber Parse(string text, int scale)
    {
        var parts = text.Split('.');
        var fraction = (parts is [_, var digits] ? digits : "").PadRight(scale, '0');
        return new(BigInteger.Parse(parts[0] + fraction, CultureInfo.InvariantCulture), fraction.Length);
    }

    public ScaledNumber WithoutZeros() =>
        Scale > 0 && Unscaled % 10 == 0 ? new ScaledNumber(Unscaled / 10, Scale - 1).WithoutZeros() : this;

    public override string ToString()
    {
        var digits = BigInteger.Abs(Unscaled).ToString(CultureInfo.InvariantCulture).PadLeft(Scale + 1, '0');
        return (Unscaled < 0 ? "-" : "") + (Scale == 0 ? digits : digits.Insert(digits.Length - Scale, "."));
    }
}
