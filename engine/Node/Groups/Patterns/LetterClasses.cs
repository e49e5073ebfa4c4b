namespace Testbed.Node.Groups;

/// <summary>The named character classes of regular expressions, restricted to ASCII.</summary>
internal static class LetterClasses
{
    private const string Marks = "!\"#%&'()*,-./:;?@[\\]_{}";
    private const string Symbols = "$+<=>^`|~";

    public static AsciiSet Digits { get; } = AsciiSet.Range('0', '9');

    public static AsciiSet Letters { get; } = AsciiSet.Range('A', 'Z') | AsciiSet.Range('a', 'z');

    public static AsciiSet Words { get; } = Letters | Digits | AsciiSet.Of("_");

    public static AsciiSet Spaces { get; } = AsciiSet.Of("\t\n\f\r ");

    /// <summary>Returns the POSIX class `[:name:]`, or null for an unknown name.</summary>
    public static AsciiSet? Posix(string name) => name switch
    {
        "alnum" => Letters | Digits,
        "alpha" => Letters,
        "ascii" => AsciiSet.All,
        "blank" => AsciiSet.Of("\t "),
        "cntrl" => AsciiSet.Range(0, 0x1F) | AsciiSet.Range(0x7F, 0x7F),
        "digit" => Digits,
        "graph" => AsciiSet.Range('!', '~'),
        "lower" => AsciiSet.Range('a', 'z'),
        "print" => AsciiSet.Range(' ', '~'),
        "punct" => AsciiSet.Of(Marks + Symbols),
        "space" => Spaces | AsciiSet.Of("\v"),
        "upper" => AsciiSet.Range('A', 'Z'),
        "word" => Words,
        "xdigit" => Digits | AsciiSet.Range('A', 'F') | AsciiSet.Range('a', 'f'),
        _ => null,
    };

    /// <summary>
    /// Returns the class `\p{name}` for a Unicode category or the Latin script, or null for an unsupported
    /// name.
    /// </summary>
    public static AsciiSet? Unicode(string name) => name switch
    {
        "L" or "Latin" => Letters,
        "Ll" => AsciiSet.Range('a', 'z'),
        "Lu" => AsciiSet.Range('A', 'Z'),
        "N" or "Nd" => Digits,
        "P" => AsciiSet.Of(Marks),
        "Pc" => AsciiSet.Of("_"),
        "Pd" => AsciiSet.Of("-"),
        "S" => AsciiSet.Of(Symbols),
        "Z" or "Zs" => AsciiSet.Of(" "),
        "Any" => AsciiSet.All,
        _ => null,
    };
}
