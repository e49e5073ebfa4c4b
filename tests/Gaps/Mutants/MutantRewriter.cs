using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Testbed.Tests.Shared;

namespace Testbed.Tests.Gaps;

/// <summary>Puts mutants into a source file, each behind its own switch.</summary>
internal static class MutantRewriter
{
    /// <param name="file">The unchanged file.</param>
    /// <param name="mutants">A mutant's index is the number of its switch. No two have one place.</param>
    public static SyntaxTree Rewrite(SyntaxTree file, IReadOnlyList<Mutant> mutants)
    {
        var own = mutants.Index().Where(one => one.Item.Place.SyntaxTree == file)
            .ToDictionary(static one => one.Item.Place);
        var root = file.GetRoot().ReplaceNodes(own.Keys, (place, node) =>
        {
            var text = Switched(own[place].Item.Kind, node, own[place].Index);
            SyntaxNode switched = node is StatementSyntax
                ? SyntaxFactory.ParseStatement(text)
                : SyntaxFactory.ParseExpression(text);
            return switched.WithTriviaFrom(node);
        });
        return SourceCompiler.Tree(root.ToFullString(), file.FilePath);
    }

    /// <summary>A mutant may leave a variable unassigned, for example.</summary>
    public static bool Compiles(Mutant mutant, Compilation room)
    {
        var file = mutant.Place.SyntaxTree;
        var changed = Rewrite(file, [mutant]);
        var member = mutant.Place.FirstAncestorOrSelf<MemberDeclarationSyntax>()!.Span;
        return room.ReplaceSyntaxTree(file, changed).GetSemanticModel(changed)
            .GetDiagnostics(new(member.Start, member.Length + changed.Length - file.Length))
            .All(static problem => problem.Severity != DiagnosticSeverity.Error);
    }

    private static string Switched(MutantKind kind, SyntaxNode node, int number)
    {
        var isOn = $"global::{typeof(MutantSwitches).FullName}.{nameof(MutantSwitches.IsOn)}({number})";
        var (left, right) = ($"left{number}", $"right{number}");
        return (kind, node) switch
        {
            (MutantKind.NeverTrue, _) => $"(({node}) && !{isOn})",
            (MutantKind.NeverFalse, _) => $"(({node}) || {isOn})",
            (MutantKind.Shifted, BinaryExpressionSyntax comparison) =>
                $"((({comparison.Left}, {comparison.Right}) is var ({left}, {right})) "
                + $"&& ({left} {comparison.OperatorToken} {right}) != ({left} == {right} && {isOn}))",
            (MutantKind.Defaulted, AssignmentExpressionSyntax field) =>
                $"{field.Left} = {isOn} ? default : ({field.Right})",
            _ => $"{{ if (!{isOn}) {node} }}",
        };
    }
}
