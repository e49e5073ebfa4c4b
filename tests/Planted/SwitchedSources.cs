using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Testbed.Tests.Planted;

/// <summary>
/// Puts many planted bugs into one copy of the sources, because a compilation for each bug takes minutes. A
/// changed member gets one body for each bug. The thread that has the name of a bug runs that bug's bodies.
/// </summary>
internal static class SwitchedSources
{
    /// <summary>Whether the bug changes only the bodies of members.</summary>
    public static bool CanSwitch(PlantedBug bug) => bug.Edits.GroupBy(static edit => edit.File).All(
        static file => WithoutBodies(MutatedSources.Change(file.Key, []))
            == WithoutBodies(MutatedSources.Change(file.Key, file)));

    /// <summary>Returns the changed files with all the bugs.</summary>
    public static IEnumerable<SyntaxTree> Of(IEnumerable<PlantedBug> bugs) =>
        from bug in bugs
        from edits in bug.Edits.GroupBy(static edit => edit.File)
        group (bug.Name, Bodies(MutatedSources.Change(edits.Key, edits))) by edits.Key into file
        select Merge(MutatedSources.Change(file.Key, []), file);

    private static SyntaxTree Merge(SyntaxTree sound, IEnumerable<(string Name, SyntaxNode[] Bodies)> bugs)
    {
        var changes = new List<TextChange>();
        foreach (var (index, body) in Bodies(sound).Index())
        {
            var branches = string.Concat(
                from bug in bugs
                where bug.Bodies[index].ToString() != body.ToString()
                select $"if (System.Threading.Thread.CurrentThread.Name == \"{bug.Name}\") "
                    + $"{Block(bug.Bodies[index])} else ");
            if (branches.Length > 0)
            {
                var block = $"{{ {branches}{Block(body)} }}";
                changes.Add(new TextChange(
                    TextSpan.FromBounds(body.SpanStart, body.Parent!.Span.End),
                    body.Parent is BasePropertyDeclarationSyntax ? $"{{ get {block} }}" : block));
            }
        }
        return sound.WithChangedText(sound.GetText().WithChanges(changes));
    }

    private static string Block(SyntaxNode body) => body switch
    {
        ArrowExpressionClauseSyntax { Expression: var value } =>
            IsVoid(body.Parent!) || value is ThrowExpressionSyntax
                ? $"{{ {value}; }}"
                : $"{{ return {value}; }}",
        _ => body.ToString(),
    };

    private static bool IsVoid(SyntaxNode member) => member
        is ConstructorDeclarationSyntax
        or AccessorDeclarationSyntax { Keyword.Text: not "get" }
        or MethodDeclarationSyntax { ReturnType: PredefinedTypeSyntax { Keyword.Text: "void" } };

    private static SyntaxNode[] Bodies(SyntaxTree tree) =>
        [.. tree.GetRoot().DescendantNodes(static node => !IsBody(node)).Where(IsBody)];

    private static bool IsBody(SyntaxNode node) => node is BlockSyntax or ArrowExpressionClauseSyntax
        && node.Parent is MemberDeclarationSyntax or AccessorDeclarationSyntax;

    private static string WithoutBodies(SyntaxTree tree) =>
        string.Join(' ', tree.GetRoot().DescendantTokens(static node => !IsBody(node)));
}
