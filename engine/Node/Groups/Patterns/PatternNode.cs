using System.Collections.Generic;

namespace Testbed.Node.Groups;

/// <summary>A node in the syntax tree of a regular expression.</summary>
internal sealed record PatternNode(PatternKind Kind)
{
    public const int Unbounded = -1;

    public static PatternNode Empty { get; } = new(PatternKind.Sequence);

    /// <summary>The characters that a <see cref="PatternKind.Letter"/> node accepts.</summary>
    public AsciiSet Letters { get; init; }

    /// <summary>
    /// The position that a <see cref="PatternKind.Anchor"/> node matches: A for the start, z for the end, b
    /// for a word boundary, B for no word boundary.
    /// </summary>
    public char Anchor { get; init; }

    public IReadOnlyList<PatternNode> Parts { get; init; } = [];

    /// <summary>The minimum count of a <see cref="PatternKind.Repeat"/> node.</summary>
    public int Min { get; init; }

    /// <summary>The maximum repeat count, or <see cref="Unbounded"/>.</summary>
    public int Max { get; init; }

    public static PatternNode OneOf(AsciiSet letters) => new(PatternKind.Letter) { Letters = letters };

    public static PatternNode At(char anchor) => new(PatternKind.Anchor) { Anchor = anchor };
}

/// <summary>The kind of a node in the syntax tree of a regular expression.</summary>
internal enum PatternKind
{
    /// <summary>Matches all child nodes in order.</summary>
    Sequence = 0,

    /// <summary>Matches any one of the child nodes.</summary>
    Choice,

    /// <summary>Matches the only child node repeatedly.</summary>
    Repeat,

    /// <summary>Matches one character.</summary>
    Letter,

    /// <summary>An anchor, which matches a position and consumes no character.</summary>
    Anchor,
}
