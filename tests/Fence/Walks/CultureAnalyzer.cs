using System.Collections.Immutable;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Testbed.Tests.Fence;

/// <summary>
/// Reports the uses of the current culture that CA1305 misses. The default order of strings is such a use,
/// also inside a tuple. In Thai it even finds "a.b" and "ab" equal.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class CultureAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor Rule = new(
        "CULTURE",
        "The culture is not read",
        "depends on the culture: pass an ordinal comparer or CultureInfo.InvariantCulture",
        "Determinism",
        DiagnosticSeverity.Error,
        isEnabledByDefault: true);

    private static readonly string[] Sorts = ["Order", "ThenBy", "Sort", "Min", "Max", "BinarySearch"];

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Rule];

    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterOperationAction(
            OnUse,
            OperationKind.Invocation,
            OperationKind.ObjectCreation,
            OperationKind.CollectionExpression);
    }

    private static void OnUse(OperationAnalysisContext context)
    {
        var method = context.Operation switch
        {
            IInvocationOperation call => call.TargetMethod,
            IObjectCreationOperation made => made.Constructor,
            var other => ((ICollectionExpressionOperation)other).ConstructMethod,
        };
        if (method is not null && (HasText(KeyOf(method)) || ParsesNumber(method))
            && method.ContainingNamespace.ToDisplayString().StartsWith("System")
            && !method.Parameters.Any(it => it.Type.Name is "IComparer" or "Comparison" or "IFormatProvider"))
        {
            context.ReportDiagnostic(Diagnostic.Create(Rule, context.Operation.Syntax.GetLocation()));
        }
    }

    /// <summary>Returns the type that the method sorts by, or null.</summary>
    private static ITypeSymbol? KeyOf(IMethodSymbol method) =>
        (method.Name == ".ctor" ? method.ContainingType : method.IsStatic ? method.ReturnType : null) switch
        {
            INamedTypeSymbol { TypeArguments: [var key, ..] } made
                when made.Name.Contains("Sorted") && method.ContainingType.Name.Contains("Sorted") => key,
            _ when Sorts.Any(method.Name.StartsWith) =>
                method.ContainingType.TypeArguments.Concat(method.TypeArguments).LastOrDefault(),
            _ => method.Name == "CompareTo" ? method.ContainingType : null,
        };

    private static bool HasText(ITypeSymbol? type) => type?.SpecialType == SpecialType.System_String
        || (type is INamedTypeSymbol { IsTupleType: true } tuple && tuple.TypeArguments.Any(HasText));

    private static bool ParsesNumber(IMethodSymbol method) => method.Name == "TryParse"
        && method.ContainingType.SpecialType is >= SpecialType.System_SByte and <= SpecialType.System_Double;
}
