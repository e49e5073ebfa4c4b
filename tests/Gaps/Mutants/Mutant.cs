using System.IO;
using Microsoft.CodeAnalysis;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Gaps;

/// <summary>One mechanical change of the source code.</summary>
internal sealed record Mutant(MutantKind Kind, SyntaxNode Place)
{
    public string File =>
        Path.GetRelativePath(RepositoryFolder.Root, Place.SyntaxTree.FilePath).Replace('\\', '/');

    public int Line => Place.GetLocation().GetLineSpan().StartLinePosition.Line + 1;

    public string Change => Kind switch
    {
        MutantKind.NeverTrue => "never true",
        MutantKind.NeverFalse => "never false",
        MutantKind.Shifted => "shifted by one",
        MutantKind.Skipped => "skipped",
        _ => "left at its default",
    } + $": {Place.WithoutTrivia().NormalizeWhitespace("", " ")}";
}

internal enum MutantKind
{
    /// <summary>A guard, or one side of an "or", is dropped.</summary>
    NeverTrue,

    /// <summary>One side of an "and" is dropped.</summary>
    NeverFalse,

    /// <summary>A comparison gives the opposite result for equal values.</summary>
    Shifted,

    /// <summary>A call, or an assignment to a field, does not happen.</summary>
    Skipped,

    /// <summary>An initializer gives a field its type's default value.</summary>
    Defaulted,
}
