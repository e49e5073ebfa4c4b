namespace Testbed.Node.Groups;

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
    Place,
}
