namespace Testbed.Node.Groups;

/// <summary>
/// A bit set of ASCII characters. Other characters are never in a set, because topic names cannot contain
/// them.
/// </summary>
internal readonly record struct AsciiSet(ulong Low, ulong High)
{
    private const int Half = 64;
    private const int CaseBit = 0x20;

    public static AsciiSet All { get; } = new(ulong.MaxValue, ulong.MaxValue);

    /// <summary>Returns the set of all characters in the string.</summary>
    public static AsciiSet Of(string letters)
    {
        var set = default(AsciiSet);
        foreach (var letter in letters)
        {
            set |= Range(letter, letter);
        }
        return set;
    }

    /// <summary>Returns the set of the characters from first to last, inclusive.</summary>
    public static AsciiSet Range(int first, int last)
    {
        var (low, high) = (0UL, 0UL);
        for (var letter = first; letter <= last && letter < 2 * Half; letter++)
        {
            low |= letter < Half ? 1UL << letter : 0;
            high |= letter >= Half ? 1UL << (letter - Half) : 0;
        }
        return new AsciiSet(low, high);
    }

    public bool Contains(int letter) => letter < Half
        ? ((Low >> letter) & 1) != 0
        : letter < 2 * Half && ((High >> (letter - Half)) & 1) != 0;

    /// <summary>Returns this set with each of its letters in both upper and lower case.</summary>
    public AsciiSet Folded()
    {
        var set = this;
        for (var letter = 'A'; letter <= 'Z'; letter++)
        {
            if (Contains(letter) || Contains(letter | CaseBit))
            {
                set |= Range(letter, letter) | Range(letter | CaseBit, letter | CaseBit);
            }
        }
        return set;
    }

    public static AsciiSet operator |(AsciiSet left, AsciiSet right) =>
        new(left.Low | right.Low, left.High | right.High);

    public static AsciiSet operator ~(AsciiSet set) => new(~set.Low, ~set.High);
}
