using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Testbed.Tests.Gaps;

/// <summary>Finds all mutants of a source file.</summary>
internal static class MutantPlaces
{
    public static IEnumerable<Mutant> In(SyntaxTree file) =>
        from node in file.GetRoot().DescendantNodes(static node => !IsLeftOut(node))
        where !IsLeftOut(node)
        from kind in KindsOf(node)
        select new Mutant(kind, node);

    private static IEnumerable<MutantKind> KindsOf(SyntaxNode node)
    {
        var isPart = node is not BinaryExpressionSyntax { OperatorToken.Text: "&&" or "||" };
        if (IsGuard(node) || (isPart && node.Parent.IsKind(SyntaxKind.LogicalOrExpression)))
        {
            yield return MutantKind.NeverTrue;
        }
        if (isPart && node.Parent.IsKind(SyntaxKind.LogicalAndExpression))
        {
            yield return MutantKind.NeverFalse;
        }
        if (node is BinaryExpressionSyntax { OperatorToken.Text: "<" or "<=" or ">" or ">=" })
        {
            yield return MutantKind.Shifted;
        }
        if (node is ExpressionStatementSyntax { Parent.Parent: not ConstructorDeclarationSyntax } statement
            && !SetsLocal(statement.Expression))
        {
            yield return MutantKind.Skipped;
        }
        if (node is AssignmentExpressionSyntax { Parent: InitializerExpressionSyntax })
        {
            yield return MutantKind.Defaulted;
        }
    }

    private static bool IsGuard(SyntaxNode node) => node == node.Parent switch
    {
        IfStatementSyntax guard => guard.Condition,
        ConditionalExpressionSyntax choice => choice.Condition,
        WhenClauseSyntax clause => clause.Condition,
        _ => null,
    };

    /// <summary>By the project's style, only local variables and parameters begin in lower case.</summary>
    private static bool SetsLocal(ExpressionSyntax expression) =>
        expression is AssignmentExpressionSyntax { Left: IdentifierNameSyntax name }
        && char.IsLower(name.Identifier.Text[0]);

    /// <summary>
    /// Assertions and traces are not behaviour. A static initializer runs before a mutant is switched on.
    /// </summary>
    private static bool IsLeftOut(SyntaxNode node) => node switch
    {
        ExpressionStatementSyntax { Expression: InvocationExpressionSyntax call } => IsLeftOut(call),
        InvocationExpressionSyntax call => Observes(call.Expression),
        IfStatementSyntax guard => Observes(guard.Condition),
        TypeDeclarationSyntax type => $"{type.BaseList}".Contains("ITraceEvent", StringComparison.Ordinal),
        FieldDeclarationSyntax or PropertyDeclarationSyntax { Initializer: not null } =>
            ((MemberDeclarationSyntax)node).Modifiers.Any(static word => word.Text is "static" or "const"),
        _ => false,
    };

    private static bool Observes(ExpressionSyntax expression) =>
        expression.DescendantTokens().Any(static token => token.Text is "Invariant" or "Trace" or "trace");
}
