namespace Testbed.Node.Groups;

/// <summary>
/// The parser's cursor in a regular expression. The first error moves the cursor to the end, which stops the
/// parser.
/// </summary>
internal sealed class PatternText(string text)
{
    public const char End = '\0';

    public int Position { get; set; }

    /// <summary>The message of the first error; null if there is none.</summary>
    public string? Problem { get; private set; }

    public bool IsAtEnd => Position >= text.Length;

    public char Next => IsAtEnd ? End : text[Position];

    public char Take() => IsAtEnd ? End : text[Position++];

    public bool Take(string expected)
    {
        if (string.CompareOrdinal(text, Position, expected, 0, expected.Length) != 0)
        {
            return false;
        }
        Position += expected.Length;
        return true;
    }

    /// <summary>
    /// Returns the text before the delimiter and moves past the delimiter. Returns null if the delimiter is
    /// missing.
    /// </summary>
    public string? TakeUntil(string mark)
    {
        var end = text.IndexOf(mark, Position, System.StringComparison.Ordinal);
        if (end < 0)
        {
            return null;
        }
        var taken = text[Position..end];
        Position = end + mark.Length;
        return taken;
    }

    /// <summary>
    /// Parses a decimal number, capped at <see cref="PatternParser.RepeatMax"/> + 1. Returns -1 if there is
    /// no digit.
    /// </summary>
    public int TakeNumber()
    {
        var start = Position;
        var number = 0;
        while (Next is >= '0' and <= '9')
        {
            number = int.Min((number * 10) + Take() - '0', PatternParser.RepeatMax + 1);
        }
        return Position == start ? -1 : number;
    }

    public void Fail(string problem)
    {
        Problem ??= problem;
        Position = text.Length;
    }
}
