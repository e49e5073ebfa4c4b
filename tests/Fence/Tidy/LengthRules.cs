using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Testbed.Tests.Fence;

/// <summary>Rules about how much one method or README may ask of its reader.</summary>
internal static class LengthRules
{
    private const int MethodMax = 70;
    private const int FrontPageMax = 200;
    private const int RoomPageMax = 60;

    public static IEnumerable<string> Methods(TidyFile file) =>
        !file.IsCode ? [] : file.Syntax.DescendantNodes()
        .Where(node => IsMethod(node) && LineCount(node) > MethodMax)
        .Select(node => file.At(node, $"is a method of {LineCount(node)} lines, at most {MethodMax}"));

    public static IEnumerable<string> Pages(TidyFile file)
    {
        var max = file.Path switch
        {
            "README.md" => FrontPageMax,
            "docs/README.md" => int.MaxValue,    // the manual's index
            var path when path.EndsWith("/README.md") => RoomPageMax,
            _ => int.MaxValue,
        };
        return file.LineCount > max ? [file.At(max, $"has {file.LineCount} lines, at most {max}")] : [];
    }

    private static bool IsMethod(SyntaxNode node) =>
        node is BaseMethodDeclarationSyntax or AccessorDeclarationSyntax or LocalFunctionStatementSyntax;

    /// <summary>
    /// From the first word of the declaration to its last brace; comments above it do not count.
    /// </summary>
    public static int LineCount(SyntaxNode node)
    {
        var span = node.GetLocation().GetLineSpan();
        return span.EndLinePosition.Line - span.StartLinePosition.Line + 1;
    }
}
